package io.ibid.runtime.statement;

import io.ibid.core.auth.Permissions;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How one statement is run.
 *
 * @param strict how fields without a declaration are typed; null: as the parameters say
 * @param timeoutMs after which it fails; 0: as {@code dql_request_timeout_seconds} says
 * @param cancelled asked now and then; true ends the statement with {@code query/execution}
 * @param caller on whose behalf
 * @param permissions the statement sees only the documents that they let it read, and fails on a write that they forbid
 * @param share what the statement may take of the resources that it shares with other clients
 */
public record ExecuteOptions(
        @Nullable Boolean strict,
        long timeoutMs,
        BooleanSupplier cancelled,
        Caller caller,
        Permissions permissions,
        ResourceShare share) {

    /** All as the parameters say. */
    public static final ExecuteOptions STANDARD = new ExecuteOptions(null, 0, () -> false, Caller.SDK);

    /** Strict mode off whatever the parameters say. */
    public static final ExecuteOptions FLEXIBLE = new ExecuteOptions(false, 0, () -> false, Caller.SDK);

    /** With all permissions. */
    public ExecuteOptions(@Nullable Boolean strict, long timeoutMs, BooleanSupplier cancelled, Caller caller) {
        this(strict, timeoutMs, cancelled, caller, Permissions.ALL, ResourceShare.ALL);
    }

    /** Without a way to cancel. */
    public ExecuteOptions(boolean strict, long timeoutMs) {
        this(strict, timeoutMs, () -> false, Caller.SDK);
    }

    public ExecuteOptions withPermissions(Permissions permissions) {
        return new ExecuteOptions(strict, timeoutMs, cancelled, caller, permissions, share);
    }
}
