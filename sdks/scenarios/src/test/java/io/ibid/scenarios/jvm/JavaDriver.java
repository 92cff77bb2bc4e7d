package io.ibid.scenarios.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchEvent;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoChangeListener;
import io.ibid.DittoChangeListenerWithNextSignal;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoPeer;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoStore;
import io.ibid.DittoStoreObserver;
import io.ibid.DittoSyncSubscriptionOptions;
import io.ibid.DittoSyncSubscriptionPriority;
import io.ibid.DittoTransaction;
import io.ibid.scenarios.Notation;
import io.ibid.transports.DittoTransportConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.ref.WeakReference;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;

/** The driver of the Java SDK. The module's README has its protocol. */
final class JavaDriver {
    private final PrintStream out = new PrintStream(System.out, true, UTF_8);
    private final Map<Long, AutoCloseable> objects = new ConcurrentHashMap<>();
    private final Map<Long, Runnable> signals = new ConcurrentHashMap<>();
    private final Map<Long, DittoTransaction> transactions = new ConcurrentHashMap<>();
    private final Map<Long, Flow.Publisher<Object>> streams = new ConcurrentHashMap<>();

    /** What an app has left of a database. The weak reference serves only to close it. */
    private record OnlyStore(DittoStore store, WeakReference<Ditto> owner) implements AutoCloseable {
        @Override
        public void close() {
            owner.get().close();
        }
    }

    /** The error with which the callback of a transaction fails. */
    private static final class AppFailure extends RuntimeException {}

    /** A command, and the transaction whose step it is, or null. */
    private record Command(Map<String, Object> fields, DittoTransaction transaction) {
        long number(String name) {
            return (Long) fields.get(name);
        }

        String text(String name) {
            return (String) fields.get(name);
        }

        boolean flag(String name) {
            return Boolean.TRUE.equals(fields.get(name));
        }

        List<String> texts(String name) {
            return ((List<?>) fields.get(name)).stream().map(String.class::cast).toList();
        }

        Map<String, Object> object(String name) {
            return Notation.fields(fields.get(name));
        }

        DittoSyncSubscriptionOptions subscriptionOptions() {
            String priority = text("priority");
            return priority == null
                    ? new DittoSyncSubscriptionOptions()
                    : new DittoSyncSubscriptionOptions(
                            DittoSyncSubscriptionPriority.valueOf(priority.toUpperCase(Locale.ROOT)));
        }
    }

    public static void main(String[] arguments) throws IOException {
        JavaDriver driver = new JavaDriver();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Command command = new Command(Notation.fields(Notation.parse(line)), null);
            Thread.ofPlatform().daemon().start(() -> driver.answer(command));
        }
        for (AutoCloseable object : driver.objects.values()) {
            if (object instanceof Ditto ditto) {
                ditto.close();
            }
        }
    }

    private void answer(Command command) {
        try {
            write(command, "ok", run(command));
        } catch (Exception thrown) {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            String code = switch (cause) {
                case DittoException known -> known.getCode();
                case AppFailure own -> "app";
                case CancellationException cancelled -> "cancelled";
                default -> "driver";
            };
            write(command, "error", Map.of("code", code, "message", cause.toString()));
        }
    }

    private void write(Command command, String kind, Object body) {
        out.println(Notation.print(object("id", command.number("id"), kind, body)));
    }

    private Object run(Command command) throws Exception {
        return switch (command.text("op")) {
            case "keepOnlyStore" -> {
                objects.compute(
                        command.number("db"),
                        (id, ditto) -> new OnlyStore(((Ditto) ditto).getStore(), new WeakReference<>((Ditto) ditto)));
                System.gc();
                yield null;
            }
            case "close" -> {
                objects.get(command.number("db")).close();
                yield null;
            }
            default -> {
                Object database = command.fields.containsKey("db") ? objects.get(command.number("db")) : null;
                yield database instanceof OnlyStore kept
                        ? describe(join(kept.store.executeRaw(command.text("query"))))
                        : run((Ditto) database, command);
            }
        };
    }

    private Object run(Ditto ditto, Command command) throws Exception {
        String query = command.text("query");
        return switch (command.text("op")) {
            case "executeLate" ->
                describe(join(transactions.get(command.number("target")).executeRaw(query)));
            case "execute" ->
                describe(join(
                        command.flag("inTransaction")
                                ? command.transaction.executeRaw(query, arguments(command))
                                : ditto.getStore().executeRaw(query, arguments(command))));
            case "resave" ->
                describe(ditto.store.execute(
                        command.text("statement"),
                        Map.of("doc", first(ditto, query).getValue())));
            case "observeOnce" -> observeOnce(ditto, command);
            case "login" -> {
                DittoAuthenticator.LoginResult result =
                        join(ditto.getAuth().login(command.text("token"), command.text("provider")));
                if (result.exception() != null) {
                    throw result.exception();
                }
                yield object("clientInfo", result.clientInfoJson());
            }
            case "remembered" -> object("users", ditto.getAuth().getRememberedUsers());
            case "status" ->
                object(
                        "userID",
                        ditto.auth == null ? null : ditto.auth.getStatus().userId(),
                        "isSyncActive",
                        ditto.sync.isActive());
            case "attach" -> {
                DittoAttachment attachment =
                        join(ditto.getStore().newAttachment(command.text("path"), command.object("metadata")));
                keep(command, attachment);
                yield Map.of(
                        "id", attachment.getId(), "len", attachment.getLength().longValue());
            }
            default -> {
                perform(ditto, command);
                yield null;
            }
        };
    }

    /** Runs a command whose answer is null. */
    private void perform(Ditto ditto, Command command) throws Exception {
        switch (command.text("op")) {
            case "open" -> keep(command, open(command));
            case "transaction" -> transaction(ditto, command);
            case "wait" -> {
                CompletableFuture<Void> signalled = new CompletableFuture<>();
                signals.put(command.number("id"), () -> signalled.complete(null));
                write(command, "event", null);
                signalled.join();
            }
            case "observe" -> keep(command, observe(ditto, command));
            case "stream" ->
                streams.put(
                        command.number("id"),
                        ditto.getStore()
                                .<Object>observe(command.text("query"), result -> Map.of("rows", rows(result))));
            case "listen" -> streams.get(command.number("target")).subscribe(new Listener(command));
            case "signal" -> signals.get(command.number("target")).run();
            case "cancel" -> objects.get(command.number("target")).close();
            case "subscribe" ->
                keep(
                        command,
                        ditto.sync.registerSubscription(
                                command.text("query"), arguments(command), command.subscriptionOptions()));
            case "transports" -> ditto.setTransportConfig(transports(command));
            case "sync" -> {
                if (command.flag("active")) {
                    ditto.sync.start();
                } else {
                    ditto.sync.stop();
                }
            }
            case "awaitComplete" -> join(ditto.getSync().whenSubscriptionsComplete());
            case "awaitSynced" -> join(ditto.getSync().whenSyncedToServer(command.number("commit")));
            case "onExpiration" -> onExpiration(ditto, command);
            case "logout" -> ditto.getAuth().logout();
            case "remember" -> join(ditto.getAuth().remember(command.text("secret")));
            case "lock" -> ditto.getAuth().lock();
            case "switchTo" -> join(ditto.getAuth().switchTo(command.text("user"), command.text("secret")));
            case "fetch" -> {
                var token = first(ditto, command.text("query")).getValue().get(command.text("field"));
                keep(command, ditto.store.fetchAttachment(token.asAttachmentToken(), event -> report(command, event)));
            }
            case "describe" -> {
                ditto.setDeviceName(command.text("name"));
                ditto.presence.setPeerMetadata(command.object("metadata"));
            }
            case "presence" ->
                keep(command, ditto.presence.observe(graph -> {
                    var remote = graph.getRemotePeers().stream()
                            .map(JavaDriver::describe)
                            .toList();
                    write(command, "event", Map.of("local", describe(graph.getLocalPeer()), "remote", remote));
                }));
            case "repeat" -> {
                for (long i = 0; i < command.number("times"); i++) {
                    run(new Command(command.object("command"), null));
                }
            }
            default -> throw new IllegalArgumentException("unknown command " + command.text("op"));
        }
    }

    private void keep(Command command, AutoCloseable object) {
        objects.put(command.number("id"), object);
    }

    private static Ditto open(Command command) {
        DittoConfig.Builder config =
                new DittoConfig.Builder(command.text("databaseID")).persistenceDirectory(command.text("directory"));
        if (command.text("url") == null) {
            config.smallPeersOnlyConnect(command.text("privateKey"));
        } else {
            config.serverConnect(command.text("url"));
        }
        if (command.text("caFile") != null) {
            config.serverCaFile(Path.of(command.text("caFile")));
        }
        if (command.text("encryptionKey") != null) {
            config.encryptionKey(DittoEncryptionKey.raw(HexFormat.of().parseHex(command.text("encryptionKey"))));
        }
        Ditto ditto = DittoFactory.create(config.build());
        ditto.setTransportConfig(new DittoTransportConfig.Builder()
                .setAllPeerToPeerEnabled(false)
                .build());
        return ditto;
    }

    private static DittoTransportConfig transports(Command command) {
        DittoTransportConfig.Builder config = new DittoTransportConfig.Builder().setAllPeerToPeerEnabled(false);
        config.peerToPeer().lan().isEnabled(command.flag("lan"));
        config.connect().setTcpServers(command.texts("connect"));
        if (command.fields.get("listen") instanceof Long port) {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port.intValue());
        }
        return config.build();
    }

    /** The command's own thread starts the transaction and blocks on it, as {@code blocksUi} asks. */
    private void transaction(Ditto ditto, Command command) {
        var stage = ditto.getStore().<Void>transaction(null, command.flag("readOnly"), transaction -> {
            transactions.put(command.number("id"), transaction);
            for (Map<String, Object> step : Notation.objects(command.fields.get("steps"))) {
                answer(new Command(step, transaction));
            }
            return switch (command.text("end")) {
                case "commit" -> completedFuture(DittoTransaction.Result.<Void>commit(null));
                case "rollback" -> completedFuture(DittoTransaction.Result.<Void>rollback());
                default -> throw new AppFailure();
            };
        });
        keep(command, () -> stage.toCompletableFuture().cancel(false));
        if (command.flag("cancellable") || command.flag("blocksUi")) {
            write(command, "event", null);
        }
        join(stage);
    }

    /** Asks for one result at first, and for one more at each signal. */
    private final class Listener implements Flow.Subscriber<Object> {
        private final Command command;

        Listener(Command command) {
            this.command = command;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            keep(command, subscription::cancel);
            signals.put(command.number("id"), () -> subscription.request(1));
            subscription.request(1);
        }

        @Override
        public void onNext(Object event) {
            write(command, "event", event);
        }

        @Override
        public void onError(Throwable failure) {
            write(command, "event", Map.of("failure", failure.toString()));
        }

        @Override
        public void onComplete() {}
    }

    private DittoStoreObserver observe(Ditto ditto, Command command) {
        DittoChangeListener automatic = result -> write(command, "event", Map.of("rows", rows(result)));
        DittoChangeListenerWithNextSignal manual = (result, signalNext) -> {
            signals.put(command.number("id"), signalNext);
            write(command, "event", Map.of("rows", rows(result)));
        };
        return command.flag("manual")
                ? ditto.getStore().registerObserver(command.text("query"), arguments(command), manual)
                : ditto.getStore().registerObserver(command.text("query"), arguments(command), automatic);
    }

    private Object observeOnce(Ditto ditto, Command command) {
        CompletableFuture<Object> first = new CompletableFuture<>();
        DittoChangeListener listener = result -> first.complete(Map.of("rows", rows(result)));
        try (DittoStoreObserver observer =
                ditto.getStore().registerObserver(command.text("query"), arguments(command), listener)) {
            return first.join();
        }
    }

    private void onExpiration(Ditto ditto, Command command) {
        List<String> tokens = command.texts("tokens");
        AtomicInteger calls = new AtomicInteger();
        ditto.getAuth().setExpirationHandler((instance, left) -> {
            int index = Math.min(calls.getAndIncrement(), tokens.size() - 1);
            DittoException failure = index < 0
                    ? null
                    : join(instance.getAuth().login(tokens.get(index), command.text("provider")))
                            .exception();
            String code = failure == null ? null : failure.getCode();
            write(command, "event", object("secondsLeft", left.toMillis() / 1000.0, "error", code));
            return completedFuture(null);
        });
    }

    private void report(Command fetch, DittoAttachmentFetchEvent event) {
        switch (event) {
            case DittoAttachmentFetchEvent.Progress progress -> {
                long downloaded = progress.getDownloadedBytes().longValue();
                long total = progress.getTotalBytes().longValue();
                write(fetch, "event", Map.of("type", "progress", "downloaded", downloaded, "total", total));
            }
            case DittoAttachmentFetchEvent.Deleted deleted -> write(fetch, "event", Map.of("type", "deleted"));
            case DittoAttachmentFetchEvent.Completed completed -> {
                try (DittoAttachment attachment = completed.getAttachment()) {
                    attachment.copyToPath(fetch.text("path"));
                    write(fetch, "event", Map.of("type", "completed", "metadata", attachment.getMetadata()));
                } catch (DittoException e) {
                    write(fetch, "event", Map.of("type", "failed", "code", e.getCode()));
                }
            }
        }
    }

    private Map<String, Object> arguments(Command command) {
        return Notation.fields(withNativeTypes(Notation.untag(command.fields.get("args"))));
    }

    private Object withNativeTypes(Object value) {
        return switch (value) {
            case Map<?, ?> map when map.get("$attachment") instanceof Long id -> objects.get(id);
            case Map<?, ?> map when map.get("$float32") instanceof String digits -> Float.valueOf(digits);
            case Map<?, ?> map when map.get("$decimal") instanceof String digits -> new BigDecimal(digits);
            case Map<?, ?> map when map.get("$wide") instanceof String digits -> new BigInteger(digits);
            case Map<?, ?> map
            when map.get("$instant") instanceof String micros ->
                Instant.EPOCH.plus(Long.parseLong(micros), ChronoUnit.MICROS);
            case null, default -> Notation.mapChildren(value, this::withNativeTypes);
        };
    }

    private static DittoQueryResultItem first(Ditto ditto, String query) {
        return ditto.store.execute(query).getItems().getFirst();
    }

    private static Object rows(DittoQueryResult result) {
        return Notation.tag(
                result.getItems().stream().map(DittoQueryResultItem::getValue).toList());
    }

    private static Object describe(DittoQueryResult result) {
        return object(
                "rows", rows(result),
                "json",
                        result.getItems().stream()
                                .map(DittoQueryResultItem::jsonString)
                                .toList(),
                "ids", Notation.tag(result.mutatedDocumentIds()),
                "commit", result.getCommitId());
    }

    private static Object describe(DittoPeer peer) {
        return Map.of(
                "key", peer.getPeerKey(),
                "name", peer.getDeviceName(),
                "metadata", Notation.parse(peer.getPeerMetadataJsonString()),
                "isConnectedToServer", peer.isConnectedToDittoServer());
    }

    /** Unlike {@link Map#of}, this takes null as a value. */
    private static Map<Object, Object> object(Object... namesAndValues) {
        Map<Object, Object> object = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
