package io.ibid.cli.selftest;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param store null for a check of the disk alone
 * @param detail what the check has seen
 */
record CheckResult(Check check, @Nullable StoreKind store, Verdict verdict, String detail) {
    enum Verdict {
        OK,
        SKIPPED,
        FAILED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    boolean hasFailed() {
        return verdict == Verdict.FAILED;
    }

    List<String> lines() {
        String line = "%-8s %-13s %-11s %s"
                .formatted(
                        hasFailed() ? verdict.name() : verdict.label(),
                        store == null ? "disk" : store,
                        check,
                        Printable.line(detail));
        return hasFailed() ? List.of(line, "         " + check.remedy()) : List.of(line);
    }

    Value toValue() {
        return Value.Struct.builder()
                .put("check", Value.of(check.toString()))
                .put("store", store == null ? Value.NULL : Value.of(store.toString()))
                .put("result", Value.of(verdict.label()))
                .put("detail", Value.of(detail))
                .put("remedy", hasFailed() ? Value.of(check.remedy()) : Value.NULL)
                .build();
    }
}
