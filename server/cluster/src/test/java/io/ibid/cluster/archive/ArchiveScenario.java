package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.archive.ArchiveModel.Run;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.error.IbidException;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Real servers that share one archive. Each step acts on them and on the {@link ArchiveModel}, and compares the two. */
final class ArchiveScenario {
    private static final Pattern OFFERED_BRANCH = Pattern.compile("--branch ([\\w-]+):");
    private static final Pattern BRANCH_AHEAD = Pattern.compile("--archive-abandon (?!ID)([\\w-]+)");

    /** A stop that is faster has not given up waiting for the archive. */
    private static final Duration PROMPT_STOP = Duration.ofMillis(ArchiveSupervisor.TICK_MS);

    /** Outlasts the failing requests of any script. */
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration JUMP_PAUSE = Duration.ofMillis(3);

    interface Script {
        void run(ArchiveScenario scenario) throws Exception;
    }

    enum Option {
        SYNC,
        /** The archive is unreachable until the server runs. */
        OUTAGE,
        /** If the archive is ahead, the operator abandons what the refusal names. */
        ROLLBACK
    }

    /** A data folder that no server has open. Starting a server uses it up. */
    record Folder(Path path, ModelFolder lineage) {
        @Override
        public String toString() {
            return path.getFileName().toString();
        }
    }

    /**
     * What the restores to a point have given.
     *
     * @param folders one for each branch
     * @param refusal the message of the first attempt; empty if it has succeeded
     */
    record Restores(List<Folder> folders, String refusal) {}

    /** A server that runs with the archive. */
    final class Node {
        private final Folder folder;
        private final boolean isSync;
        private final FaultyStore store = new FaultyStore(archive);
        private final ArchivedServer server;
        private final Run run;
        private volatile Duration skew;
        private boolean hadFaults;

        /** The changes with which it may have answered later runs. */
        private final List<ModelChange> responses = new ArrayList<>();

        private Node(Folder folder, Set<Option> options, Duration skew, Set<String> abandoned) {
            this.folder = folder;
            this.isSync = options.contains(Option.SYNC);
            this.skew = skew;
            if (options.contains(Option.OUTAGE)) {
                store.disconnectAfter(0);
            }
            ArchiveSettings settings = new ArchiveSettings(() -> store, retention)
                    .withClock(() -> now().plus(this.skew))
                    .abandoning(abandoned);
            Instant started = now();
            try {
                this.server =
                        new ArchivedServer(folder.path(), isSync ? settings.synchronous(SYNC_TIMEOUT) : settings, null);
            } catch (IbidException refusal) {
                assertThat(store.written()).as("the writes of a refused start").isEmpty();
                throw refusal;
            }
            this.run = new Run(status().branch(), folder.lineage().copy(), started);
            if (!skew.isZero()) {
                run.lineage.onJump(started, skew);
            }
        }

        DatabaseArchive.Status status() {
            return server.archive(MAIN).status();
        }

        List<String> databases() {
            return server.server.databases().all().stream()
                    .map(HostedDatabase::id)
                    .toList();
        }

        boolean isSync() {
            return isSync;
        }

        boolean isConnected() {
            return store.isConnected();
        }

        @Override
        public String toString() {
            return folder.toString();
        }
    }

    private final Path root;
    private final Duration retention;
    private final ObjectStore archive;
    private final ArchiveModel model;
    private final ServerContents contents = new ServerContents();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final Instant origin = Instant.now();
    private final long originNs = System.nanoTime();
    private int folders;
    private int changes;

    private ArchiveScenario(Path root, Duration retention) {
        this.root = root;
        this.retention = retention;
        this.archive = new FolderStore(root.resolve("archive"));
        this.model = new ArchiveModel(retention, this::now);
    }

    /** Runs a script. A failure has its name and its steps. */
    static void run(String name, Path root, Duration retention, Script script) {
        ArchiveScenario scenario = new ArchiveScenario(root, retention);
        try {
            script.run(scenario);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "%s, with a retention of %s: %s%nSteps:%n%s"
                            .formatted(name, retention, e, String.join("\n", scenario.steps)),
                    e);
        } finally {
            scenario.nodes.forEach(node -> node.store.disconnectAfter(0));
            scenario.nodes.forEach(node -> node.server.close());
        }
    }

    /** Returns the true time, which never jumps. */
    Instant now() {
        return origin.plusNanos(System.nanoTime() - originNs);
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the changes that a restore can name by their commit. */
    List<ModelChange> confirmedCommits() {
        return model.protectedRuns().stream()
                .flatMap(run -> run.lineage.confirmed.stream())
                .filter(change -> change.kind() == ModelChange.Kind.ORDER || change.kind() == ModelChange.Kind.DELETION)
                .filter(change -> model.runs().stream()
                        .flatMap(run -> run.lineage.changes.stream())
                        .noneMatch(drop -> drop.kind() == ModelChange.Kind.DROP
                                && ModelChange.idOf(drop.subject()).equals(ModelChange.idOf(change.database()))))
                .distinct()
                .toList();
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not on the class path
    private void log(String format, Object... arguments) {
        steps.add("%6d ms  ".formatted(Duration.between(origin, now()).toMillis()) + format.formatted(arguments));
    }

    Folder newFolder() {
        return new Folder(newPath(), new ModelFolder());
    }

    private Path newPath() {
        return root.resolve("data" + ++folders);
    }

    /** Starts a server that the archive must accept. */
    Node serve(Folder folder, Option... options) throws Exception {
        return start(folder, Duration.ZERO, Set.of(options)).orElseThrow();
    }

    /** Returns nothing if the server is behind its archive. The folder can then be used again. */
    Optional<Node> start(Folder folder, Duration skew, Set<Option> options) throws Exception {
        log("start %s with %s, clock %s", folder, options, skew);
        Set<ModelChange> ahead = model.certainlyAhead(folder.lineage());
        Node node;
        try {
            node = new Node(folder, options, skew, Set.of());
        } catch (IbidException refusal) {
            Set<String> branches = checkBehind(folder, String.valueOf(refusal.getMessage()));
            if (!options.contains(Option.ROLLBACK)) {
                return Optional.empty();
            }
            return rollBack(folder, skew, options, branches);
        }
        nodes.add(node);
        if (options.contains(Option.OUTAGE) && !isAcceptedAfterOutage(node)) {
            return Optional.empty();
        }
        if (!ahead.isEmpty()) {
            throw new AssertionError(folder + " has started, although the archive has continued it with " + ahead);
        }
        return Optional.of(admit(node));
    }

    private Set<String> checkBehind(Folder folder, String refusal) {
        log("  refused: %s", refusal);
        Set<String> branches = Set.copyOf(find(BRANCH_AHEAD, refusal));
        if (branches.isEmpty() || !model.mayBeAhead(folder.lineage())) {
            throw new AssertionError("the model sees no reason for: " + refusal);
        }
        return branches;
    }

    private Optional<Node> rollBack(Folder folder, Duration skew, Set<Option> options, Set<String> branches) {
        log("  abandon %s", branches);
        Node node;
        try {
            node = new Node(folder, options, skew, branches);
        } catch (IbidException refusal) {
            Set<String> further = checkBehind(folder, String.valueOf(refusal.getMessage()));
            assertThat(nodes).as("the servers that can have added %s", further).isNotEmpty();
            return Optional.empty();
        }
        nodes.add(node);
        model.runs().stream()
                .filter(run -> branches.contains(run.id))
                .forEach(run -> ArchiveModel.abandon(run, node.run.lineage));
        return Optional.of(admit(node));
    }

    private boolean isAcceptedAfterOutage(Node node) {
        if (node.isSync) {
            addInvisible(node.run.lineage);
        }
        node.store.reconnect();
        CompletableFuture<Void> flush = node.server.archive(MAIN).flush();
        Wait.explained(node::status)
                .untilTrue(() -> flush.isDone()
                        || BRANCH_AHEAD.matcher("" + node.status().error()).find());
        if (flush.isDone()) {
            return true;
        }
        checkBehind(node.folder, "" + node.status().error());
        nodes.remove(node);
        node.server.close();
        node.folder.lineage().changes.addAll(node.run.lineage.changes);
        assertThat(node.store.written())
                .as("the writes of a server that is behind")
                .isEmpty();
        return false;
    }

    private Node admit(Node node) {
        log("  as the run %s", node.run.id);
        ModelFolder lineage = node.run.lineage;
        if (model.isBeyondRetention(lineage.flushed())) {
            lineage.openGap(lineage.flushed());
        }
        if (model.runs().stream()
                .anyMatch(run -> run.lineage.changes.stream().anyMatch(lineage.perhapsAbandoned::contains)
                        && run.lineage.changes.containsAll(lineage.confirmed))) {
            addInvisible(lineage); // a rollback makes a branch at once
        }
        model.add(node.run);
        nodes.stream().filter(other -> other != node).forEach(this::mayRespond);
        return node;
    }

    private void mayRespond(Node node) {
        node.responses.add(addInvisible(node.run.lineage));
    }

    private ModelChange addInvisible(ModelFolder lineage) {
        ModelChange change =
                new ModelChange(++changes, ModelChange.Kind.INVISIBLE, ModelChange.MAIN, "", now(), false, 0);
        lineage.changes.add(change);
        log("  %s may be an invisible change", change);
        return change;
    }

    /** @param id the database that is written to, created or dropped */
    ModelChange write(Node node, ModelChange.Kind kind, String id) throws InterruptedException {
        log("#%d on %s: %s in %s", changes + 1, node, kind, id);
        ModelChange change = write(node.server, node.run.lineage, kind, id, !node.skew.isZero());
        if (node.isSync) {
            node.run.lineage.confirm(change.database());
            node.run.isArchived = true;
        } else if (kind == ModelChange.Kind.CREATION) {
            node.run.lineage.openGap(change.time());
        }
        if (!node.responses.isEmpty()) {
            mayRespond(node);
        }
        return change;
    }

    private ModelChange write(
            ArchivedServer server, ModelFolder lineage, ModelChange.Kind kind, String id, boolean isSkewed)
            throws InterruptedException {
        boolean isInMain = kind == ModelChange.Kind.CREATION || kind == ModelChange.Kind.DROP;
        String name = ServerContents.nameOf(server, id);
        Instant time = now();
        contents.write(server, kind, id, ++changes);
        long commit = server.database(isInMain ? MAIN : id).publishedCommit();
        ModelChange change =
                new ModelChange(changes, kind, isInMain ? ModelChange.MAIN : name, name, time, isSkewed, commit);
        lineage.changes.add(change);
        return change;
    }

    /** Opens a folder without the archive, and makes changes in its main database. */
    void openWithoutArchive(Folder folder, List<ModelChange.Kind> kinds) throws InterruptedException {
        log("open %s without the archive, for %s from #%d", folder, kinds, changes + 1);
        try (ArchivedServer server = new ArchivedServer(folder.path(), null, null)) {
            for (ModelChange.Kind kind : kinds) {
                write(server, folder.lineage(), kind, MAIN, false);
            }
        }
        addInvisible(folder.lineage());
        folder.lineage().openGap(folder.lineage().stopped());
    }

    /** Pauses around the jump, because the archive orders the writes across one by milliseconds. */
    void setClock(Node node, Duration skew) throws InterruptedException {
        log("set the clock of %s to %s", node, skew);
        Thread.sleep(JUMP_PAUSE);
        node.skew = skew;
        Thread.sleep(JUMP_PAUSE);
        if (!skew.isZero()) {
            node.run.lineage.onJump(now(), skew);
        }
    }

    /** Returns the true time, for a later restore. */
    Instant noteTime() {
        Instant time = now();
        log("note the time %s", time);
        return time;
    }

    void pause(Duration duration) throws InterruptedException {
        log("pause for %s", duration);
        Thread.sleep(duration);
    }

    void failRequests(Node node, List<FaultyStore.Fate> fates) {
        log("the next requests of %s: %s", node, fates);
        node.hadFaults = true;
        node.store.plan(fates);
    }

    void disconnect(Node node) {
        log("disconnect %s", node);
        node.hadFaults = true;
        node.store.disconnectAfter(0);
    }

    void flush(Node node) {
        log("flush %s", node);
        node.store.reconnect();
        if (awaitFlush(node)) {
            confirmAll(node);
        }
    }

    /** Returns false if the server was disconnected first. */
    private static boolean awaitFlush(Node node) {
        CompletableFuture<Void> all = CompletableFuture.allOf(node.databases().stream()
                .map(id -> node.server.archive(id).flush())
                .toArray(CompletableFuture<?>[]::new));
        Wait.explained(node::status).untilTrue(() -> all.isDone() || !node.isConnected());
        return all.isDone() && !all.isCompletedExceptionally();
    }

    private void confirmAll(Node node) {
        node.run.lineage.confirmAll(now());
        node.run.isArchived = true;
    }

    Folder stop(Node node) {
        log("stop %s", node);
        List<DatabaseArchive> archives =
                node.databases().stream().map(node.server::archive).toList();
        boolean mustRespond =
                node.responses.size() == 1 && !node.hadFaults && model.runs().getLast().isArchived;
        Instant stopping = now();
        end(node);
        if (archives.stream().allMatch(archived -> archived.status().lag().isZero())) {
            confirmAll(node);
            node.run.lineage.onStop(stopping);
            if (mustRespond && now().isBefore(stopping.plus(PROMPT_STOP))) {
                node.run.lineage.confirmed.addAll(node.responses);
            }
        }
        return new Folder(node.folder.path(), node.run.lineage.copy());
    }

    /** Kills a server during an upload, once a number of further writes to the archive have arrived. */
    Folder kill(Node node, int writes) {
        log("kill %s after %d requests", node, writes);
        if (node.isConnected()) {
            node.store.disconnectAfter(writes);
            if (writes > 0 && awaitFlush(node)) {
                confirmAll(node);
            }
            node.store.disconnectAfter(0);
        }
        Folder left = copy(new Folder(node.folder.path(), node.run.lineage), DataFolders.Copy.VOLUME);
        end(node);
        return left;
    }

    private void end(Node node) {
        nodes.remove(node);
        node.server.close();
        node.run.ended = now();
    }

    Folder copy(Node node, DataFolders.Copy kind) {
        Folder copy = copy(new Folder(node.folder.path(), node.run.lineage), kind);
        if (!node.responses.isEmpty()) {
            mayRespond(node);
        }
        return copy;
    }

    Folder copy(Folder folder, DataFolders.Copy kind) {
        Folder copy = new Folder(newPath(), folder.lineage().copy());
        log("copy the %s of %s to %s", kind, folder, copy);
        DataFolders.copy(folder.path(), copy.path(), kind);
        return copy;
    }

    Restores restoreNewest() throws IOException {
        return restore(new RestoreOracle(model, RestorePoint.NEWEST, ModelChange.MAIN, Instant.MAX));
    }

    Restores restore(Instant time) throws IOException {
        return restore(new RestoreOracle(model, new RestorePoint.Time(time), ModelChange.MAIN, time));
    }

    Restores restore(ModelChange commit) throws IOException {
        return restore(
                new RestoreOracle(model, new RestorePoint.Commit(commit.commit()), commit.database(), commit.time()));
    }

    /** Restores the branch that a server's status names. Later runs may have continued it. */
    void restoreBranchOf(Node node) throws IOException {
        flush(node);
        log("restore the branch of %s", node);
        RestoreAttempts attempts =
                new RestoreAttempts(new RestoreOracle(model, RestorePoint.NEWEST, ModelChange.MAIN, Instant.MAX));
        synchronized (archive) {
            attempts.restore(node.status().branch(), false);
        }
        if (!model.mayHaveExpired(node.run)) {
            assertThat(attempts.matches)
                    .as("the restores of %s", node.run)
                    .anyMatch(match -> match.changes().containsAll(node.run.lineage.confirmed));
        }
    }

    /** Restores without naming a branch, and then each branch that is offered. No request arrives meanwhile. */
    private Restores restore(RestoreOracle oracle) throws IOException {
        log("restore %s of %s", oracle.point(), oracle.database());
        RestoreAttempts attempts = new RestoreAttempts(oracle);
        synchronized (archive) {
            attempts.restore(null, false);
        }
        if (attempts.isComplete) {
            oracle.checkComplete(attempts.matches);
        }
        nodes.stream().filter(node -> !node.responses.isEmpty()).forEach(this::mayRespond);
        return new Restores(attempts.restored, attempts.refusals.isEmpty() ? "" : attempts.refusals.getFirst());
    }

    private final class RestoreAttempts {
        private final RestoreOracle oracle;
        private final List<RestoreOracle.Match> matches = new ArrayList<>();
        private final List<Folder> restored = new ArrayList<>();
        private final List<String> refusals = new ArrayList<>();
        private final List<String> offered = new ArrayList<>();
        private boolean isComplete = true;

        RestoreAttempts(RestoreOracle oracle) {
            this.oracle = oracle;
        }

        void restore(@Nullable String branch, boolean isPartial) throws IOException {
            Path path = newPath();
            String database = oracle.database().equals(ModelChange.MAIN) ? null : ModelChange.idOf(oracle.database());
            ArchiveRestore.Result result;
            try {
                result = ArchiveRestore.run(
                        new FolderStore(root.resolve("archive")),
                        path,
                        new ArchiveRestore.Request(
                                oracle.point(),
                                database,
                                branch,
                                null,
                                Restore.OnDamage.REFUSE,
                                Restore.Amendment.NONE,
                                isPartial));
            } catch (IbidException refusal) {
                onRefusal(branch, isPartial, refusal);
                return;
            }
            log("  %s has the branch %s", path.getFileName(), result.branch());
            if (branch != null && offered.contains(branch)) {
                assertThat(result.branch()).isEqualTo(branch);
            }
            // Opening the folder itself without the archive would change how it continues.
            Path inspected = root.resolve("inspected");
            DataFolders.copy(path, inspected, DataFolders.Copy.FILES);
            RestoreOracle.Match match = oracle.checkState(result.branch(), contents.read(inspected), isPartial);
            log("  with %s", match.changes());
            matches.add(match);
            if (!isPartial) {
                ModelFolder lineage = match.run().lineage.restored(match.changes(), now());
                model.runs().forEach(run -> ArchiveModel.abandon(run, lineage));
                restored.add(new Folder(path, lineage));
            }
        }

        private void onRefusal(@Nullable String branch, boolean isPartial, IbidException refusal) throws IOException {
            String message = String.valueOf(refusal.getMessage());
            log("  refused: %s", message);
            refusals.add(message);
            List<String> choices = find(OFFERED_BRANCH, message);
            if (offered.isEmpty() && !choices.isEmpty()) {
                oracle.checkFork(refusal);
                offered.addAll(choices);
                for (String id : offered) {
                    restore(id, isPartial);
                }
                return;
            }
            oracle.checkRefusal(refusal, branch);
            if (!(oracle.point() instanceof RestorePoint.Newest)) {
                isComplete = false;
            } else if (!isPartial) {
                restore(branch, true);
            }
        }
    }

    private static List<String> find(Pattern pattern, String message) {
        return pattern.matcher(message).results().map(found -> found.group(1)).toList();
    }
}
