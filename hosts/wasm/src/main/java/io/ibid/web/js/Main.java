package io.ibid.web.js;

import io.ibid.core.env.Logs;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.value.Cbor;
import io.ibid.runtime.EngineHost;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.web.WasmHost;
import io.ibid.web.calls.ClientCommands;
import io.ibid.web.device.EngineLog;
import io.ibid.web.disk.DatabaseFolder;
import io.ibid.web.disk.VolumeDeletion;
import io.ibid.web.engine.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;
import org.teavm.jso.typedarrays.Uint8Array;

/**
 * The exports of the Wasm module, which runs one database. Its calls only post a task, so they take effect in order.
 */
public final class Main {
    private record Running(ClientCommands commands, WasmHost host) {}

    private static @Nullable Running running;

    private Main() {}

    /** Opens the database. Returns null, or the failure as the CBOR of {@code {code, message}}. */
    @JSExport
    public static @Nullable Uint8Array open(Host host, Uint8Array optionsCbor) {
        Loop loop = LoopBinding.start(host.getLoop());
        ClientCommands commands = new ClientCommands(
                (client, id, kind, cbor) -> host.post(client, (double) id, kind.ordinal(), JsBytes.toJs(cbor)),
                task -> ifOpen(open -> open.host().post(task)));
        try {
            OpenOptions options = OpenOptions.decode(JsBytes.toJava(optionsCbor));
            running = new Running(
                    commands,
                    new WasmHost(
                            loop,
                            commands.calls(),
                            new JsFiles(host.getFiles()),
                            new JsCrypto(host.getCrypto()),
                            new NetworkBinding(host.getNetwork()),
                            options));
            return null;
        } catch (RuntimeException | Error e) {
            loop.close();
            return JsBytes.toJs(Cbor.encode(Calls.describe(e)));
        }
    }

    /** Fails if a closed database has work that its server lacks. The result is as for {@link #open}. */
    @JSExport
    public static @Nullable Uint8Array requireDelivered(Host host, Uint8Array optionsCbor) {
        Loop loop = LoopBinding.start(host.getLoop());
        try {
            Logs.install(new EngineLog());
            OpenOptions options = new OpenOptions(Calls.decode(JsBytes.toJava(optionsCbor)));
            VolumeDeletion.requireDelivered(
                    new JsFiles(host.getFiles()),
                    new JsCrypto(host.getCrypto()),
                    options.databaseId(),
                    options.encryptionKey(),
                    loop);
            return null;
        } catch (RuntimeException | Error e) {
            return JsBytes.toJs(Cbor.encode(Calls.describe(e)));
        } finally {
            loop.close();
        }
    }

    /** Empties a closed database. The result is as for {@link #open}. */
    @JSExport
    public static @Nullable Uint8Array erase(JsFiles.Host files, String databaseId) {
        try {
            Logs.install(new EngineLog());
            VolumeDeletion.erase(new JsFiles(files), databaseId);
            return null;
        } catch (RuntimeException | Error e) {
            return JsBytes.toJs(Cbor.encode(Calls.describe(e)));
        }
    }

    /** Writes a closed database in the layout of the native library. The result is as for {@link #open}. */
    @JSExport
    public static @Nullable Uint8Array exportFolder(Host host, JsExportTarget.Host target, Uint8Array optionsCbor) {
        Loop loop = LoopBinding.start(host.getLoop());
        try {
            Logs.install(new EngineLog());
            OpenOptions options = OpenOptions.decode(JsBytes.toJava(optionsCbor));
            try (DatabaseFolder folder = new DatabaseFolder(
                    new JsFiles(host.getFiles()),
                    new JsCrypto(host.getCrypto()),
                    options.databaseId(),
                    options.encryptionKey(),
                    loop,
                    new MemoryBudget(EngineHost.ASSUMED_HEAP_BYTES))) {
                folder.export(new JsExportTarget(target));
            }
            return null;
        } catch (RuntimeException | Error e) {
            return JsBytes.toJs(Cbor.encode(Calls.describe(e)));
        } finally {
            loop.close();
        }
    }

    /** Starts a request or a watch. */
    @JSExport
    public static void call(String client, double id, String method, Uint8Array cbor) {
        byte[] arguments = JsBytes.toJava(cbor);
        ifOpen(open -> open.commands().start(client, (long) id, method, arguments));
    }

    /** Ends a watch. */
    @JSExport
    public static void cancel(String client, double id) {
        ifOpen(open -> open.commands().cancel(client, (long) id));
    }

    /** Reports a client that has closed or frozen. */
    @JSExport
    public static void disconnect(String client) {
        ifOpen(open -> open.commands().disconnect(client));
    }

    /** Closes the database. Calls that have no answer by then get none. */
    @JSExport
    public static void close(Task done) {
        if (running == null) {
            done.run();
        }
        ifOpen(open -> open.host().post(() -> open.host().close(() -> done.run())));
        running = null;
    }

    private static void ifOpen(Consumer<Running> action) {
        Running open = running;
        if (open != null) {
            action.accept(open);
        }
    }
}
