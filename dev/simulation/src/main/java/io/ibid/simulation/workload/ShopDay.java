package io.ibid.simulation.workload;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.store.Upload;
import io.ibid.core.auth.Grant;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedApp;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedPinPad;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.oracle.Guarantees;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.oracle.ShopOracle;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The actions in a shop besides writes and faults: users log in and out; logins are renewed, expire and are revoked;
 * uplinks fail; photos are taken; and a nightly job evicts. Peer 0 is the server. As in a storm, each seed omits some
 * of these actions. One thread.
 */
public final class ShopDay {

    private static final List<String> USERS = List.of("anna", "ben");
    private static final long LOGIN_MS_MAX = 8_000;
    private static final long OUTAGE_US_MAX = 10_000_000;

    /** The time that work has to reach the server once nothing hinders it. */
    private static final long DELIVERY_US = 180_000_000;

    private static final long POLL_US = 250_000;

    private enum Action {
        CHANGE_USER,
        CHANGE_RIGHTS,
        RENEW,
        LOG_OUT,
        REVOKE,
        OUTAGE,
        PHOTO,
        NIGHTLY_EVICT,
        GIVE_UP,
        COLLECT_GARBAGE
    }

    private final Simulation simulation;
    private final Workload workload;
    private final Guarantees guarantees;
    private final ShopOracle oracle;
    private final SplittableRandom random;
    private final List<String> collections = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private final List<AttachmentId> photos = new ArrayList<>();
    private final BitSet loggedOut = new BitSet();

    /** The app of each device, by the device's number. */
    private final Map<Integer, SimulatedApp> apps = new TreeMap<>();

    /** The user of each grant, by the time at which the grant was issued. */
    private final Map<Long, User> users = new TreeMap<>();

    /** The clock of the certificate authority, which never repeats a time. */
    private long authorityMs;

    public ShopDay(
            Simulation simulation,
            Traffic traffic,
            Workload workload,
            Guarantees guarantees,
            ShopOracle oracle,
            SplittableRandom random) {
        this.simulation = simulation;
        this.workload = workload;
        this.guarantees = guarantees;
        this.oracle = oracle;
        this.random = random;
        collections.addAll(traffic.collections());
        collections.add(Backlog.SUBSCRIPTION.collection());
        actions.add(Action.PHOTO);
        Arrays.stream(Action.values()).filter(action -> random.nextInt(3) > 0).forEach(actions::add);
    }

    /** Gives each peer its first login. Call it before the peers start. */
    public void open() {
        simulation.peers().forEach(peer -> peer.requiresLogins = true);
        server().logIn(Grant.SERVER);
        for (SimulatedPeer device : devices()) {
            device.hasPinPad = SimulatedPinPad.isOn(device);
            SimulatedApp app = new SimulatedApp(
                    random.split(),
                    device.hasPinPad,
                    grant -> onLogin(device, userOf(grant)),
                    grant -> issue(device, userOf(grant), random.nextBoolean()));
            apps.put(device.number(), app);
            device.install(app);
            User first = new User(pick(USERS), anyRights());
            oracle.loggedIn(device.number(), first);
            logIn(device, first, false);
        }
    }

    /** Sets up a new process as the server and the SDK do. */
    public void started(SimulatedPeer peer, Database database) {
        if (peer == server()) {
            database.listen(database.attachments().fetchAutomatically());
        } else {
            database.sync().deliveries().expectServer();
        }
        database.listen(commit -> oracle.committed(peer.number(), commit, remote -> knownUser(database, remote)));
    }

    private @Nullable User knownUser(Database database, SimulatedPeer remote) {
        Grant login = database.sync().status().lastLogins().get(remote.peerKey());
        return login == null || remote == server() ? null : userOf(login);
    }

    /** Returns whether the peer's user is logged in. An app writes only after its user's login has returned. */
    public boolean hasUser(SimulatedPeer peer) {
        SimulatedPeer.Process process = peer.process();
        return process != null && process.hasAppliedUser();
    }

    /** Performs one random action at the peer, if it is running. */
    public void act(SimulatedPeer peer) {
        SimulatedPeer.Process process = peer.process();
        Action action = pick(actions);
        if (process == null) {
            return;
        }
        Database database = process.database();
        User user = guarantees.user(peer.number());
        if (peer == server()) {
            if (action == Action.REVOKE) {
                String name = pick(USERS);
                simulation.trace(peer.address(), "revoke", name);
                database.revocations()
                        .add(SimulatedAuthority.revoke(name, authorityNowMs()), failure -> traceFailure(peer, failure));
            }
        } else if (loggedOut.get(peer.number())) {
            logIn(peer, new User(pick(USERS), anyRights()), false);
        } else {
            switch (action) {
                case CHANGE_USER -> changeUser(peer, user);
                case CHANGE_RIGHTS -> logIn(peer, new User(user.name(), anyRights()), false);
                case RENEW, REVOKE -> logIn(peer, user, random.nextBoolean());
                case LOG_OUT -> logOut(peer);
                case OUTAGE -> cutUplink(peer);
                case PHOTO -> takePhoto(peer, database.attachments());
                case NIGHTLY_EVICT -> write(peer, workload::evictCollection, () -> collectGarbage(peer, database));
                case GIVE_UP -> giveUp(peer, workload.anyKey(), pick(USERS));
                case COLLECT_GARBAGE -> collectGarbage(peer, database);
            }
        }
    }

    private void write(SimulatedPeer device, Consumer<Transaction> writes, Runnable done) {
        if (hasUser(device)) {
            simulation.write(device, writes, done);
        }
    }

    private void giveUp(SimulatedPeer device, DocumentKey key, String author) {
        write(
                device,
                transaction -> {
                    if (transaction.isMergedWithCarried(key.collection(), key.id(), author)) {
                        return; // the statement fails
                    }
                    simulation.trace(device.address(), "give up", Oracle.name(key) + " of " + author);
                    oracle.gaveUp(device.number(), author, key);
                    transaction.giveUp(key.collection(), key.id(), author);
                },
                () -> {});
    }

    /**
     * Deletes the blobs that the garbage collector would delete, since its interval of ten minutes is longer than a
     * run.
     */
    private void collectGarbage(SimulatedPeer device, Database database) {
        simulation.trace(device.address(), "collect", "");
        photos.forEach(database.attachments()::discard);
    }

    private void changeUser(SimulatedPeer device, User present) {
        if (appOf(device).trySwitchBack()) {
            simulation.trace(device.address(), "switch", "from " + present);
        } else {
            logIn(device, new User(USERS.get(1 - USERS.indexOf(present.name())), anyRights()), false);
        }
    }

    /** Begins a login. The device keeps its former user until the login has succeeded. */
    private void logIn(SimulatedPeer device, User user, boolean expires) {
        loggedOut.clear(device.number());
        appOf(device).logIn(issue(device, user, expires));
    }

    private Grant issue(SimulatedPeer device, User user, boolean expires) {
        long nowMs = authorityNowMs();
        long expiresAtMs = expires ? nowMs + random.nextLong(LOGIN_MS_MAX) : Grant.NEVER;
        simulation.trace(device.address(), "log in", user + (expires ? " for " + (expiresAtMs - nowMs) + " ms" : ""));
        users.put(nowMs, user);
        return new Grant(
                user.name(), user.rights().permissions(collections), Value.Struct.EMPTY, false, nowMs, expiresAtMs);
    }

    private User userOf(Grant grant) {
        return Objects.requireNonNull(users.get(grant.issuedAtMs()));
    }

    private SimulatedApp appOf(SimulatedPeer device) {
        return Objects.requireNonNull(apps.get(device.number()));
    }

    /** Runs when the device begins to use a login. Its links then show the new one, as those of a transport do. */
    private void onLogin(SimulatedPeer device, User user) {
        simulation.trace(device.address(), "logged in", user);
        oracle.loggedIn(device.number(), user);
        simulation.network().renewed(device.address());
    }

    /** Logs each of the devices in with a lasting login, and waits until all of them use it. */
    private void logInAll(List<SimulatedPeer> devices, UnaryOperator<User> nextUser) {
        devices.forEach(device -> logIn(device, nextUser.apply(guarantees.user(device.number())), false));
        await(() -> devices.stream()
                .filter(device -> !appOf(device).isSettled())
                .map(device -> new Violation("I15", device.address() + " has not finished logging in"))
                .findFirst()
                .orElse(null));
    }

    private void logOut(SimulatedPeer device) {
        simulation.trace(device.address(), "log out", "");
        loggedOut.set(device.number());
        closeLinks(device);
        appOf(device).logOut();
    }

    /** Closes the links that have presented the former login, as a transport does. */
    private void closeLinks(SimulatedPeer device) {
        simulation.network().died(device.address(), true);
    }

    private long authorityNowMs() {
        authorityMs = Math.max(
                authorityMs + 1, SimulatedPeer.WALL_START_MS + simulation.time().nowUs() / 1_000);
        return authorityMs;
    }

    private void cutUplink(SimulatedPeer device) {
        simulation.trace(device.address(), "cut", server().address());
        simulation.network().cut(device.address(), server().address());
        simulation.network().cut(server().address(), device.address());
        simulation.time().after(random.nextLong(OUTAGE_US_MAX), () -> {
            simulation.trace(device.address(), "heal", server().address());
            simulation.network().heal(device.address(), server().address());
        });
    }

    private void takePhoto(SimulatedPeer device, Attachments attachments) {
        byte[] bytes = new byte[photoBytes(device)];
        random.nextBytes(bytes);
        Upload upload = attachments.upload();
        AttachmentId id;
        try {
            upload.write(bytes, 0, bytes.length);
            id = upload.finish();
        } catch (IbidException failure) {
            upload.close();
            traceFailure(device, failure);
            return;
        }
        attachments.add(upload, added -> {
            upload.close();
            if (added instanceof Attachments.Added.Failed(Throwable cause)) {
                traceFailure(device, cause);
            } else if (!hasUser(device)) {
                attachments.unpin(id);
            } else {
                simulation.trace(device.address(), "photo", id + ", " + bytes.length + " bytes");
                photos.add(id);
                oracle.photographed(id, bytes);
                Value token = AttachmentToken.of(id, bytes.length, Value.Struct.EMPTY);
                Rights rights = guarantees.user(device.number()).rights();
                simulation.write(
                        device,
                        transaction -> workload.attach(device.number(), rights, transaction, token),
                        () -> attachments.unpin(id));
            }
        });
    }

    /**
     * Draws the size of a photo, which is usually small. The first photo may have several chunks, and even a file of
     * its own, which is frequent on a peer with file faults.
     */
    private int photoBytes(SimulatedPeer device) {
        if (photos.isEmpty() && device.files() != null && random.nextBoolean()) {
            return BlobTable.CONTENT_BYTES_MAX + random.nextInt(1, 10_000);
        }
        return photos.isEmpty() && random.nextInt(8) == 0 ? random.nextInt(70_000, 300_000) : random.nextInt(16, 4_000);
    }

    private void traceFailure(SimulatedPeer peer, @Nullable Throwable failure) {
        if (failure != null) {
            simulation.trace(peer.address(), "failed", String.valueOf(failure.getMessage()));
        }
    }

    /** Gives every device a login for its last user that never expires. Call it when the faults have ended. */
    public void renewAll() {
        logInAll(devices(), user -> user);
    }

    /**
     * Waits until the server has all permitted writes of the current users. The undelivered work of other users must
     * not hold them back.
     */
    public void awaitDelivery() {
        await(oracle::undelivered);
    }

    /**
     * Logs each user in with all rights at every device that may have that user's work, and waits until nothing is
     * left. Returns whether there was such a device.
     */
    public boolean deliverLeftovers() {
        boolean hasLoggedIn = false;
        for (String name : USERS) {
            List<SimulatedPeer> waiting = devices().stream()
                    .filter(device -> oracle.hasLeftovers(device, name))
                    .toList();
            hasLoggedIn |= !waiting.isEmpty();
            logInAll(waiting, user -> new User(name, Rights.UNRESTRICTED));
            await(oracle::undelivered);
            await(() -> oracle.retained(waiting));
        }
        await(oracle::silentlyLost);
        await(oracle::blobInTransfer);
        return hasLoggedIn;
    }

    /** Gives all rights to each user who lacks one, and returns whether there was such a user. */
    public boolean grantAllRights() {
        List<SimulatedPeer> restricted = devices().stream()
                .filter(device -> guarantees.user(device.number()).rights() != Rights.UNRESTRICTED)
                .toList();
        logInAll(restricted, user -> new User(user.name(), Rights.UNRESTRICTED));
        return !restricted.isEmpty();
    }

    /**
     * Waits until a restored server has the blobs that the devices can still supply. Every user must have all rights.
     */
    public void awaitBlobsAtRestoredServer() {
        await(oracle::blobMissingAfterRestore);
    }

    private void await(Supplier<@Nullable Violation> pending) {
        long deadlineUs = simulation.time().nowUs() + DELIVERY_US;
        for (Violation violation = pending.get(); violation != null; violation = pending.get()) {
            if (simulation.time().nowUs() >= deadlineUs) {
                throw violation;
            }
            simulation.time().runUntil(simulation.time().nowUs() + POLL_US);
        }
    }

    private SimulatedPeer server() {
        return simulation.peers().getFirst();
    }

    private List<SimulatedPeer> devices() {
        return simulation.peers().subList(1, simulation.peers().size());
    }

    private Rights anyRights() {
        return pick(List.of(Rights.values()));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
