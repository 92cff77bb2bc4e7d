package io.ibid.simulation.machine;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.refusal.RefusedWork;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.settings.Parameters;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.network.Air;
import io.ibid.simulation.network.Antenna;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One simulated device: a disk, a clock, and the process that currently runs on it. When the process dies, its
 * scheduled tasks are dropped, and the {@link Disk} decides which writes survive. The database in the process is the
 * production code. One thread.
 */
public final class SimulatedPeer {
    public static final String DATABASE = "simulated";
    public static final String ADDRESS = "peer-";
    public static final long WALL_START_MS = 1_750_000_000_000L;

    /** This heap is so small that caches evict, and that staging and transactions spill. */
    static final long HEAP_BYTES = 1 << 20;

    private final VirtualTime time;
    private final SimulatedNetwork network;
    private final SplittableRandom random;
    private final String address;
    private final int number;
    private final boolean isServer;
    private final String databaseId;
    private final Machine machine;
    private final byte[] key = new byte[PeerKey.LENGTH];
    private long skewMs;
    private long msPerClockRead;
    private long clockReadsMs;
    private int place;
    private boolean isRestored;
    private Permissions withoutLogin = Permissions.ALL;
    private @Nullable Grant grant;
    private Disk disk;
    private SimulatedBlobs blobs = new SimulatedBlobs();
    private @Nullable Process process;
    private @Nullable Antenna antenna;

    /** Null unless the peer runs the engine, and logs in through it. */
    private @Nullable App app;

    /** The limit of staged changes. A change takes effect at the next start. */
    public long stagingBytesMax = 8L << 30;

    /** The largest frame. A change takes effect at the next start. */
    public int frameBytesMax = 1 << 20;

    public long heapBytes = HEAP_BYTES;

    /**
     * Whether this peer believes a remote peer without a login that claims to be a server. A change takes effect at the
     * next session.
     */
    public boolean believesServers = true;

    /** The {@code stale_peer_policy} from the next start on. */
    public String stalePeerPolicy = "QUARANTINE";

    /** Further settings from the next start on, as environment variables. */
    public final Map<String, String> environment = new TreeMap<>();

    /** The {@code power_profile} from the next start on. */
    public String powerProfile = "FOREGROUND";

    /**
     * Whether this peer is a regional server, from its next start on. Its upstream servers are the peers that it dials.
     */
    public boolean isRegional;

    /** Lets a test watch the reads of the next process, in front of its page cache. */
    public UnaryOperator<Storage> wrapStorage = UnaryOperator.identity();

    /** Whether the permit of a login without an app says that sets were filled into its rules. */
    public boolean hasSets;

    /** Whether this peer accepts a session only if both ends have a login. */
    public boolean requiresLogins;

    /** A change takes effect at the next start. */
    public OptionalCapabilities capabilities = OptionalCapabilities.ALL;

    /** The priority with which the peer subscribes to each query. */
    public Function<SubscriptionQuery, Priority> priorities = query -> Priority.NORMAL;

    /** Called right after a running process has salvaged its store, or has failed to. */
    public Runnable onSalvaged = () -> {};

    /** Runs when a store checks or marks its place, as it does while loading. It may throw, as a read there may. */
    public Runnable onStoreLoading = () -> {};

    /** Whether the device remembers its users, who then see each other's undelivered work. */
    public boolean hasPinPad;

    /** Creates an additional interceptor for each process. */
    public Supplier<Interceptor> interceptor = () -> Interceptor.NONE;

    /** @param isServer whether the peer wants all documents, rather than those that it subscribes to */
    public SimulatedPeer(
            VirtualTime time,
            SimulatedNetwork network,
            Machine machine,
            SplittableRandom random,
            int number,
            boolean isServer,
            String databaseId) {
        this.time = time;
        this.network = network;
        this.random = random;
        this.number = number;
        this.isServer = isServer;
        this.databaseId = databaseId;
        this.address = ADDRESS + number;
        this.machine = machine;
        key[0] = 2;
        key[PeerKey.LENGTH - 2] = (byte) (number >> 8);
        key[PeerKey.LENGTH - 1] = (byte) number;
        this.skewMs = random.nextLong(machine.clockSkewMsMax() + 1) - machine.clockSkewMsMax() / 2;
        this.disk = new PowerCutStorage(random.nextLong());
    }

    public String address() {
        return address;
    }

    public int number() {
        return number;
    }

    public PeerKey peerKey() {
        return PeerKey.of(key);
    }

    /** The running process, or null. */
    @Nullable
    public Process process() {
        return process;
    }

    public Disk anyDisk() {
        return disk;
    }

    /** Requires that the peer is not {@linkplain #useFiles on files}. */
    public PowerCutStorage disk() {
        return (PowerCutStorage) disk;
    }

    /** Null unless the peer is {@linkplain #useFiles on files}. */
    public @Nullable FileDisk files() {
        return disk instanceof FileDisk files ? files : null;
    }

    /** Makes the peer keep its store in sorted files, which faults can damage. Call it before the first start. */
    public void useFiles(Inspection inspection) {
        disk = new FileDisk(random.nextLong(), inspection);
    }

    public SimulatedBlobs blobs() {
        return blobs;
    }

    /**
     * Gives the peer a radio. Call it before the first start, since it changes the peer key, by whose prefix radios
     * tell devices apart.
     */
    public void addRadio(Air air, double metres) {
        key[1] = (byte) (number * 157);
        key[2] = (byte) (number >> 8);
        antenna = air.add(address, metres);
    }

    /** Requires {@link #addRadio}. */
    public Antenna antenna() {
        return Objects.requireNonNull(antenna);
    }

    public boolean hasRadio() {
        return antenna != null;
    }

    public void jumpClock(long ms) {
        skewMs += ms;
    }

    /** Lets the monotonic clock advance within a task too, as it does on a slow processor. */
    public void tickAtEachClockRead() {
        msPerClockRead = 1;
    }

    /** Opens the database, subscribes and dials the neighbours. */
    public Process start(List<String> neighbours, List<String> queries) {
        return start(neighbours, queries, new SyncScopes(new TreeMap<>()));
    }

    /** Opens the database, and does not start sync. */
    public Process open() {
        Process opened = new Process();
        process = opened;
        network.open(address, opened);
        return opened;
    }

    /** Opens the database with these sync scopes, subscribes and dials the neighbours. */
    public Process start(List<String> neighbours, List<String> queries, SyncScopes scopes) {
        Process started = open();
        started.restrictTo(scopes);
        queries.forEach(query -> started.subscribe(SubscriptionQuery.ofCanonical(query, Value.Struct.EMPTY)));
        started.database.sync().deliveries().expectRemotePeer();
        started.database.sync().start();
        neighbours.forEach(started.database.sync()::connect);
        if (antenna != null) {
            started.database
                    .presence()
                    .introduce(new PeerDescription(address, "Android", "1.0.0", PeerDescription.NO_METADATA));
            antenna.attach(started, peerKey(), started.database.chooser());
            antenna.scheduler().setBackground(powerProfile.equals("BACKGROUND"));
        }
        return started;
    }

    /** Kills the process, without a clean shutdown. */
    public void die(boolean isPowerCut) {
        if (process != null) {
            process.up = false;
            process = null;
            network.died(address, !isPowerCut);
            leaveDisk(isPowerCut);
        }
    }

    private void leaveDisk(boolean isPowerCut) {
        if (app != null) {
            app.onDied();
        }
        blobs.died(isPowerCut);
        disk = isPowerCut ? disk.cutPower() : disk.reopen();
    }

    /**
     * Replaces the disk of a stopped peer with a backup. {@code isNoticed} says whether the next opening can detect
     * that.
     */
    public void restore(Disk backup, boolean isNoticed) {
        disk = backup;
        isRestored = true;
        place += isNoticed ? 1 : 0;
    }

    /** Replaces the disk and the attachment files of a stopped peer with a backup. */
    public void restore(Disk backup, SimulatedBlobs files, boolean isNoticed) {
        restore(backup, isNoticed);
        blobs = files;
    }

    /** Sets the permissions of remote peers without a login, from their next session on. */
    public void guard(Permissions permissions) {
        withoutLogin = permissions;
    }

    /** Lets the peer run the engine, and log in through this app. Call it before the first start. */
    public void install(App installed) {
        app = installed;
    }

    /**
     * Hands a grant directly to the core of a peer without an app, at once if the process runs, and again after each
     * restart.
     */
    public void logIn(Grant next) {
        setGrant(next);
        if (process != null) {
            process.applyLogin();
        }
    }

    private void setGrant(@Nullable Grant next) {
        grant = next;
        if (process != null && !process.hasAppliedUser()) {
            process.appliedGrant = null;
        }
    }

    /** Logs a peer without an app out. */
    public void logOut() {
        grant = null;
        if (process != null) {
            process.database.setLogin(Login.NONE);
        }
    }

    /** Returns the grant with these permissions, widened by the current ablation. */
    private Grant weakened(Grant given, Permissions permissions) {
        return new Grant(
                given.userId(),
                InjectedFaults.weaken(permissions),
                given.metadata(),
                given.isServer(),
                given.issuedAtMs(),
                given.expiresAtMs());
    }

    /** Returns whether the disk was restored since the last call. */
    public boolean takeRestored() {
        boolean was = isRestored;
        isRestored = false;
        return was;
    }

    private void afterSalvage(Process salvaging) {
        if (process == salvaging) {
            time.after(0, () -> {
                if (process == salvaging) {
                    onSalvaged.run();
                }
            });
        }
    }

    private Residence residence() {
        String here = "place " + place;
        return new Residence() {
            @Override
            public boolean isAt(String mark) {
                onStoreLoading.run();
                return mark.equals(here);
            }

            @Override
            public String mark() {
                onStoreLoading.run();
                return here;
            }

            @Override
            public void onSaved(String mark) {}
        };
    }

    /** One incarnation of the device's process, from its start to its death. */
    public final class Process implements SimulatedNetwork.Port, Clock, Timers, Randomness {
        private boolean up = true;
        private @Nullable Grant appliedGrant;
        private @Nullable IbidException loginFailure;
        private long lastBuildStepUs;
        private int failedOpenings;
        private final MemoryStorage scratch = new MemoryStorage();
        private final Database database;

        /** Null unless the peer has an app. */
        private @Nullable Engine engine;

        private Process() {
            try {
                database = open();
                configure();
            } catch (IbidException failure) {
                up = false;
                leaveDisk(false);
                throw failure;
            }
        }

        private Database open() {
            MemoryAccounts memory = MemoryAccounts.ofHeap(heapBytes);
            StoreIdentity identity = new StoreIdentity(databaseId, key, residence());
            FileDisk files = files();
            if (files == null || isServer) {
                return open(
                        identity,
                        wrapStorage.apply(
                                Store.cached(files == null ? disk() : files.open(this::inBackground), memory)),
                        memory);
            }
            SalvagingStorage salvaging = files.openSalvaging(
                    this::inBackground,
                    new StoreSalvage.Surroundings(identity, blobs, this, this),
                    () -> afterSalvage(this));
            Storage durable = Store.cached(salvaging, memory);
            Database opened = salvaging.openSalvaged(durable, () -> openOrCancelTimers(identity, durable, memory));
            opened.salvageWith(salvaging);
            return opened;
        }

        /** A host stops the loop of a database that has failed to open. */
        private Database openOrCancelTimers(StoreIdentity identity, Storage durable, MemoryAccounts memory) {
            try {
                return open(identity, durable, memory);
            } catch (RuntimeException failure) {
                failedOpenings++;
                throw failure;
            }
        }

        private Database open(StoreIdentity identity, Storage durable, MemoryAccounts memory) {
            Env env = new Env(
                    this,
                    this,
                    this,
                    offload(machine.workUsMax()),
                    blobs.transfers(offload(machine.workUsMax())),
                    offload(machine.syncUsMax()),
                    this::dial,
                    new SimulatedSignatures(PeerKey.of(key)),
                    blobs,
                    durable,
                    scratch,
                    memory);
            boolean isServer = SimulatedPeer.this.isServer || isRegional;
            SyncConfig standard = SyncConfig.of(databaseId, PeerKey.of(key), isServer);
            SyncConfig config = new SyncConfig(
                    databaseId,
                    standard.peerKey(),
                    isServer,
                    false,
                    standard.batchWindowMs(),
                    frameBytesMax,
                    machine.chunkBytes(),
                    machine.creditBytes(),
                    machine.stagedBytesInMemoryMax(),
                    stagingBytesMax,
                    machine.unitBytesMax(),
                    standard.tombstoneTtlHours());
            TreeMap<String, String> parameters = new TreeMap<>(environment);
            parameters.put("DITTO_INITIAL_SYNC", machine.isProgressive() ? "PROGRESSIVE" : "STRICT");
            parameters.put("DITTO_STALE_PEER_POLICY", stalePeerPolicy);
            parameters.put("DITTO_POWER_PROFILE", powerProfile);
            if (isServer && machine.clockSkewMsMax() == 0) {
                // Other runs have clocks that are hours apart, and must still converge, so they keep the default.
                parameters.put("DITTO_CLOCK_AHEAD_HOURS_MAX", "1");
            }
            return open(env, new DatabaseConfig(identity, new Parameters(isServer, parameters), config));
        }

        private Database open(Env env, DatabaseConfig config) {
            Database opened = openCore(env, config);
            if (config.sync().isServer()) {
                RefusedWork.installIn(opened);
            }
            return opened;
        }

        private Database openCore(Env env, DatabaseConfig config) {
            if (app == null) {
                return new Database(env, config);
            }
            LoginHost logins = app.loginHost(peerKey().toString(), this, offload(machine.syncUsMax()));
            engine = new SimulatedHost(env, this::post, config, logins).engine();
            return engine.database();
        }

        private void post(Runnable task) {
            time.after(0, () -> {
                if (up) {
                    onLoop(task);
                }
            });
        }

        private void configure() {
            database.sync().verifySkippedSessions();
            if (isRegional) {
                database.sync().actAsRegionalServer();
            }
            if (app != null && engine != null) {
                Logins logins = engine.logins();
                post(engine::start);
                app.onStarted(logins, this, present -> onLoginsChanged(logins, present));
            } else {
                applyLogin();
            }
            Interceptor steps = new BuildStepWatch(() -> lastBuildStepUs = time.nowUs());
            List<Interceptor> interceptors = new ArrayList<>(List.of(steps, capabilities.mask(), interceptor.get()));
            if (Ablation.current() != Ablation.NONE) {
                interceptors.add(new InjectedFaults(this, database.writer()));
            }
            database.sync().intercept(new Interceptors(interceptors));
        }

        private void inBackground(long delayMs, Runnable step) {
            time.after(delayMs * 1_000 + random.nextLong(machine.workUsMax()) + 1, () -> {
                if (up) {
                    step.run();
                }
            });
        }

        private void dial(String target, Links.Dialler dialler) {
            if (antenna != null && target.startsWith(RadioScheduler.TRANSPORT)) {
                antenna.scheduler().dial(target, dialler);
            } else if (app != null && app.showsTokenTo(target)) {
                logins().awaitToken(
                                App.SERVER,
                                token -> network.links(address, this).dial(target, dialler),
                                dialler::failed);
            } else {
                network.links(address, this).dial(target, dialler);
            }
        }

        private void onLoginsChanged(Logins logins, @Nullable Grant present) {
            setGrant(present);
            logins.whenApplied(failure -> {
                if (failure == null && Objects.equals(present, grant)) {
                    appliedGrant = present;
                }
            });
        }

        private void applyLogin() {
            if (grant != null && grant.isServer()) {
                SimulatedAuthority.signVersionsOf(database);
            }
            if (grant != null) {
                Grant applied = grant;
                Login login = SimulatedAuthority.loginOf(peerKey(), weakened(applied, applied.permissions()), hasSets);
                database.setLogin(
                        hasPinPad ? login.asRemembered() : login,
                        () -> appliedGrant = applied.equals(grant) ? applied : appliedGrant,
                        failure -> loginFailure = failure);
            }
        }

        /** Why a login has last failed to take effect; null if none has. */
        public @Nullable IbidException loginFailure() {
            return loginFailure;
        }

        /** Whether the database has finished hiding and evicting what the latest login may not see. */
        public boolean hasAppliedLogin() {
            return grant != null && grant.equals(appliedGrant);
        }

        /** Whether the database works for the user of the latest login, perhaps still with former rights. */
        public boolean hasAppliedUser() {
            return grant != null && appliedGrant != null && grant.userId().equals(appliedGrant.userId());
        }

        @Override
        public byte[] credential() {
            return grant == null ? new byte[0] : grant.encode();
        }

        @Override
        public void credentialRefused(String remote, byte[] shown) {
            if (shown.length > 0 && app != null && app.showsTokenTo(remote)) {
                report(shown, (logins, token) -> logins.onRejected(App.SERVER, token));
            }
        }

        @Override
        public boolean exchangesCredentialAt(String remote) {
            return app != null && app.showsTokenTo(remote);
        }

        @Override
        public void credentialOutdated(byte[] shown) {
            report(shown, (logins, token) -> logins.onOutdated(App.SERVER, token));
        }

        @Override
        public void refreshCredential() {
            post(() -> logins().refreshCredential(App.SERVER));
        }

        private void report(byte[] shown, BiConsumer<Logins, String> verdict) {
            post(() -> verdict.accept(logins(), SimulatedLoginService.encode(DecodedGrants.of(shown))));
        }

        private Logins logins() {
            return Objects.requireNonNull(engine).logins();
        }

        @Override
        public byte[] authenticate(boolean claimsServer, byte[] credential) {
            if (requiresLogins && (credential.length == 0 || grant == null)) {
                throw new IbidException(ErrorCode.PERMISSION_DENIED, "both peers need a login");
            }
            if (credential.length == 0) {
                return weakened(Grant.unrestricted(claimsServer && believesServers), withoutLogin)
                        .encode();
            }
            Grant shown = DecodedGrants.of(credential);
            return weakened(shown, shown.permissions()).encode();
        }

        /**
         * Sets the sync scopes. With IGNORE_SCOPES the database never learns of them, while the oracles still expect them to
         * hold.
         */
        public void restrictTo(SyncScopes scopes) {
            if (!Ablation.IGNORE_SCOPES.isOn()) {
                database.sync().restrictTo(scopes);
            }
        }

        /** Runs a task as the loop of a host does, which lets the database recover from a failed read of its files. */
        public void onLoop(Runnable task) {
            if (files() == null) {
                task.run();
            } else {
                database.taskRecovery().guard(task);
                FileDisk files = files();
                if (files != null && !files.isOpen()) {
                    afterSalvage(this); // a salvage may fail before it has touched a file
                }
            }
        }

        /** See {@link io.ibid.core.sync.peer.Access#ownPermissions}. */
        public Permissions rights() {
            return database.sync().access().ownPermissions();
        }

        /** Requires that the peer has an app. */
        public StatementRunner statements() {
            return Objects.requireNonNull(engine).runner();
        }

        public Database database() {
            return database;
        }

        public void subscribe(SubscriptionQuery query) {
            database.sync().subscriptions().add(query, priorities.apply(query));
        }

        public void unsubscribe(SubscriptionQuery query) {
            database.sync().subscriptions().remove(query, priorities.apply(query));
        }

        /**
         * Returns the state of a query in {@code system:sync_subscriptions}, or an empty string if the query is not
         * listed.
         */
        public String stateOf(String query) {
            String name =
                    SubscriptionQuery.ofCanonical(query, Value.Struct.EMPTY).name();
            for (SystemCollection collection : database.sync().systemCollections()) {
                if (collection.name().equals("sync_subscriptions")) {
                    for (Value.Struct row : collection.rows()) {
                        if (row.get("_id").equals(Value.of(name)) && row.get("state") instanceof Value.Text state) {
                            return state.value();
                        }
                    }
                }
            }
            return "";
        }

        /** Returns the size of the scratch storage, plus that of the staged changes that are saved in the store. */
        public int stagedBytes() {
            return sizeOf(scratch::snapshot, new byte[0], null)
                    + sizeOf(disk::snapshot, Keys.savedSegments(), Keys.savedBlock(Long.MAX_VALUE, 0));
        }

        public boolean defersMerges() {
            return disk instanceof PowerCutStorage storage && storage.defersMerges();
        }

        /** Returns when a step last built the tables of a unit, or 0 if none has. */
        public long lastBuildStepUs() {
            return lastBuildStepUs;
        }

        private static int sizeOf(Supplier<Snapshot> storage, byte[] from, byte @Nullable [] to) {
            int bytes = 0;
            try (Snapshot snapshot = storage.get();
                    Cursor cursor = snapshot.scan(from, to, false)) {
                while (cursor.next()) {
                    bytes += cursor.key().length + cursor.value().length;
                }
            }
            return bytes;
        }

        @Override
        public boolean isUp() {
            return up;
        }

        @Override
        public Link.Handler accepted(Link link) {
            return database.sync().accept(link);
        }

        @Override
        public long wallMs() {
            return WALL_START_MS + time.nowUs() / 1_000 + skewMs;
        }

        @Override
        public long monotonicMs() {
            clockReadsMs += msPerClockRead;
            return time.nowUs() / 1_000 + clockReadsMs;
        }

        @Override
        public Timer after(long delayMs, Runnable task) {
            boolean[] cancelled = new boolean[1];
            long delayUs = delayMs * 1_000 + random.nextLong(20);
            int failedBefore = failedOpenings;
            time.after(delayUs, () -> {
                if (up && !cancelled[0] && failedOpenings == failedBefore) {
                    onLoop(task);
                }
            });
            return () -> cancelled[0] = true;
        }

        @Override
        public void fill(byte[] bytes) {
            random.nextBytes(bytes);
        }

        @Override
        public long below(long bound) {
            return random.nextLong(bound);
        }

        private Offload offload(long usMax) {
            return (work, done) -> time.after(random.nextLong(usMax) + 1, () -> {
                if (up) {
                    run(work, done, usMax);
                }
            });
        }

        /** Runs the work now, and reports its completion to the loop after a random delay. */
        private void run(Runnable work, Consumer<@Nullable Throwable> done, long usMax) {
            Throwable failure = null;
            try {
                work.run();
            } catch (RuntimeException e) { // passed to the caller, as a thread pool would
                failure = e;
            }
            Throwable reported = failure;
            time.after(random.nextLong(usMax) + 1, () -> {
                if (up) {
                    onLoop(() -> done.accept(reported));
                }
            });
        }
    }

    /** Passes each message and the writer through several interceptors, in order. */
    private record Interceptors(List<Interceptor> all) implements Interceptor {

        @Override
        public @Nullable Message inbound(SessionContext session, Message message) {
            Message passed = message;
            for (int i = 0; i < all.size() && passed != null; i++) {
                passed = all.get(i).inbound(session, passed);
            }
            return passed;
        }

        @Override
        public @Nullable Message outbound(SessionContext session, Message message) {
            Message passed = message;
            for (int i = 0; i < all.size() && passed != null; i++) {
                passed = all.get(i).outbound(session, passed);
            }
            return passed;
        }

        @Override
        public Writer wrap(Writer writer) {
            Writer wrapped = writer;
            for (Interceptor each : all) {
                wrapped = each.wrap(wrapped);
            }
            return wrapped;
        }
    }
}
