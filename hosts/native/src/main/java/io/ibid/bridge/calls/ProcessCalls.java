package io.ibid.bridge.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.engine.ProcessMemory;
import io.ibid.peer.runtime.folder.DatabaseDeletion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.KeyChange;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.runtime.calls.TransportFields;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.version.Release;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The calls that need no database. Their handlers run on the loop of the process. */
public final class ProcessCalls {
    private static final String DEFAULT_DATABASE_ID = "00000000-0000-0000-0000-000000000000";

    private final Offload offload;
    private final Consumer<Path> awaitClosed;

    private ProcessCalls(Offload offload, Consumer<Path> awaitClosed) {
        this.offload = offload;
        this.awaitClosed = awaitClosed;
    }

    /** @param awaitClosed blocks while the database in a directory is closing */
    public static void register(Calls calls, Offload offload, Consumer<Path> awaitClosed) {
        ProcessCalls process = new ProcessCalls(offload, awaitClosed);
        calls.register("process.info", request -> request.reply(info()));
        calls.register("process.setRootDirectory", ProcessCalls::setRootDirectory);
        calls.register("process.trimMemory", request -> process.runOffLoop(request, ProcessCalls::trimMemory));
        calls.register(
                "transports.defaults",
                request -> request.reply(TransportFields.of(Value.Struct.EMPTY).fields()));
        calls.register("database.delete", process::delete);
        calls.register("database.changeKey", process::changeKey);
        ValueCalls.register(calls, offload);
        QueryBuilderCalls.register(calls);
        LogCalls.register(calls, offload);
    }

    private static Value info() {
        return Value.Struct.builder()
                .put("version", Value.of(Release.VERSION))
                .put("callsVersion", Value.of(Calls.VERSION))
                .put("defaultDatabaseID", Value.of(DEFAULT_DATABASE_ID))
                .put("rootDirectory", Value.of(Folders.root().toString()))
                .put("developmentProvider", Value.of(Logins.DEVELOPMENT))
                .build();
    }

    private static void setRootDirectory(Call request) {
        Path root = Arguments.path(request, "path");
        if (!root.isAbsolute()) {
            throw Fields.invalid("path", "absolute, unlike " + root);
        }
        Folders.setRoot(root);
        request.reply(Value.NULL);
    }

    /** Only a garbage collection returns the emptied caches to the operating system. */
    private static void trimMemory() {
        ProcessMemory.BUDGET.emptyCaches();
        System.gc();
    }

    private void delete(Call request) {
        OpenOptions options = new OpenOptions(request.arguments());
        Path directory = Folders.of(options);
        boolean discards = request.flag("discardsUndelivered");
        byte[] keyBytes = options.encryptionKey();
        EncryptionKey key = keyBytes == null ? null : new EncryptionKey(JcaProvider.INSTANCE, keyBytes);
        runOffLoop(request, () -> {
            awaitClosed.accept(directory);
            if (discards) {
                DatabaseDeletion.delete(directory, options.databaseId());
            } else {
                DatabaseDeletion.deleteIfDelivered(directory, options.databaseId(), key);
            }
        });
    }

    private void changeKey(Call request) {
        OpenOptions options = new OpenOptions(request.arguments());
        Path directory = Folders.of(options);
        byte[] present = options.encryptionKey();
        DatabaseOptions database = DatabaseOptions.peer(directory, options.databaseId())
                .encryptedWith(present == null ? null : new EncryptionKey(JcaProvider.INSTANCE, present));
        EncryptionKey next = new EncryptionKey(JcaProvider.INSTANCE, request.bytes("newKey"));
        runOffLoop(request, () -> {
            awaitClosed.accept(directory);
            KeyChange.encrypt(database, next);
        });
    }

    private void runOffLoop(Call request, Runnable work) {
        offload.run(work, failure -> {
            if (failure == null) {
                request.reply(Value.NULL);
            } else {
                request.fail(failure);
            }
        });
    }
}
