package io.ibid.simulation.team;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.fetch.FetchListener;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Upload;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.simulation.failover.FailoverContext;
import io.ibid.simulation.fault.Faults;
import io.ibid.simulation.fault.Restores;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The busy phase of a run: users and the backend act, and faults occur. Each seed omits some actions. One thread. */
public final class TeamDay {
    private static final long BUSY_US = 30_000_000;
    private static final long OUTAGE_US_MAX = 12_000_000;
    private static final int POWER_CUT_PERCENT = 50;

    private enum Action {
        NOTE(8),
        MEMBERSHIP(2),
        BACKEND_NOTE(3),
        BACKEND_MEMBERSHIP(2),
        DISMISS_EACH_OTHER(1),
        REMOVE_OFFLINE_WORKER(1),
        REJOIN(1),
        FLOOD(1),
        SUBSCRIBE(2),
        LOG_OUT(1),
        INTERRUPTED_CHANGE(1),
        PHOTO(2),
        FETCH(3),
        EVICT(1),
        LOG_IN(1),
        INDEX(1),
        OUTAGE(1),
        FAULT(2),
        RESTORE(1),
        FAILOVER(1);

        private final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    private final VirtualTime time;
    private final SplittableRandom random;
    private final Checks checks;
    private final EditOracle editOracle;
    private final HoldingsOracle holdings;
    private final TeamFleet fleet;
    private final TeamEdits edits;
    private final Faults faults;
    private final Restores restores;
    private final List<Action> actions = new ArrayList<>(List.of(Action.NOTE, Action.BACKEND_MEMBERSHIP));
    private final List<Photo> photos = new ArrayList<>();
    private boolean isPopulated;

    private record Photo(AttachmentId id, int length) {}

    public TeamDay(VirtualTime time, SplittableRandom random, FailoverContext.Events trace, Checks checks) {
        this.time = time;
        this.random = random;
        this.checks = checks;
        this.editOracle = new EditOracle(checks);
        this.holdings = new HoldingsOracle(checks);
        this.fleet = new TeamFleet(time, random.split(), trace, checks, editOracle);
        this.edits = new TeamEdits(random.split(), time);
        this.faults = new Faults(fleet, POWER_CUT_PERCENT, random.split());
        this.restores = new Restores(fleet, random.split());
        Arrays.stream(Action.values())
                .filter(action -> random.nextInt(3) > 0)
                .forEach(action -> actions.addAll(Collections.nCopies(action.weight, action)));
    }

    /**
     * Plays the busy phase, and then lets the peers settle.
     *
     * @param planted alters each message that the server receives
     * @throws Violation if an invariant does not hold
     */
    public void play(UnaryOperator<Message> planted) {
        fleet.server().plant(planted);
        fleet.deployment().start(BUSY_US);
        fleet.peers().forEach(fleet::start);
        while (time.nowUs() < BUSY_US) {
            if (isPopulated) {
                act(pick(actions), pick(fleet.apps()));
            } else {
                writeAsBackend(edits::populate);
            }
            // Actions come in bursts, so that writes and faults meet a change of membership in flight.
            time.runUntil(time.nowUs() + random.nextLong(!isPopulated || random.nextInt(3) == 0 ? 1_200_000 : 10_000));
            checks.throwFirst();
        }
        new Settlement(fleet, checks, editOracle, holdings).run();
    }

    private void act(Action action, TeamApp app) {
        switch (action) {
            case NOTE -> write(app, (transaction, rights) -> edits.addNote(transaction, drawNoted(rights)));
            case MEMBERSHIP -> write(app, edits::changeMembership);
            case BACKEND_NOTE -> writeAsBackend(transaction -> edits.addNote(transaction, drawNoted(Permissions.ALL)));
            case BACKEND_MEMBERSHIP -> changeMembershipAsBackend();
            case DISMISS_EACH_OTHER -> dismissEachOther(app, pick(fleet.apps()));
            case REMOVE_OFFLINE_WORKER -> removeOfflineWorker(app);
            case REJOIN -> rejoinThroughNeighbours(app);
            case FLOOD -> floodOrDrain(pick(TeamSchema.USERS));
            case SUBSCRIBE -> ifRunning(app, database -> changeSubscriptions(app));
            case LOG_OUT -> logOutAndEnrol(app);
            case INTERRUPTED_CHANGE -> interruptChange(app);
            case PHOTO -> ifRunning(app, database -> takePhoto(app, database.attachments()));
            case FETCH -> ifRunning(app, database -> fetchPhotos(app, database.attachments()));
            case EVICT -> ifRunning(app, database -> evict(app, database));
            case LOG_IN -> changeUser(app, pick(TeamSchema.USERS));
            case INDEX -> createIndex();
            case OUTAGE -> cutUplink(app, random.nextLong(random.nextInt(4) == 0 ? BUSY_US : OUTAGE_US_MAX));
            case FAULT -> faults.injectOne();
            case RESTORE ->
                restores.backUpOrRestore(
                        random.nextBoolean() ? app.device() : fleet.peers().getFirst());
            case FAILOVER -> fleet.deployment().strike();
        }
    }

    private void changeUser(TeamApp app, String next) {
        if (app.trySwitchTo(next)) {
            checks.count("offline switches");
        } else {
            app.logIn(next);
        }
    }

    private DocumentKey drawNoted(Permissions rights) {
        return edits.draw(rights, TeamSchema.WORK, TeamSchema.JOBS);
    }

    private static void ifRunning(TeamApp app, Consumer<Database> action) {
        SimulatedPeer.Process process = app.device().process();
        if (process != null && app.login() != null) {
            action.accept(process.database());
        }
    }

    private void write(TeamApp app, BiFunction<Transaction, Permissions, List<TeamEdits.Write>> statements) {
        write(app, statements, () -> {});
    }

    private void write(
            TeamApp app, BiFunction<Transaction, Permissions, List<TeamEdits.Write>> statements, Runnable done) {
        SimulatedPeer device = app.device();
        Grant login = app.login();
        if (login == null) {
            done.run();
            return;
        }
        SimulatedPeer.Process process = Objects.requireNonNull(device.process());
        Permissions rights = process.rights();
        List<TeamEdits.Write> writes = new ArrayList<>();
        fleet.write(
                device.address(),
                process.database(),
                transaction -> {
                    writes.clear();
                    writes.addAll(statements.apply(transaction, rights));
                    for (TeamEdits.Write write : writes) {
                        holdings.onWritten(device, login.userId(), write.key());
                        fleet.server()
                                .grants()
                                .onWritten(
                                        device.address(),
                                        transaction.base().storeId(),
                                        login.userId(),
                                        write.key(),
                                        write.dot(),
                                        write.canGrant());
                    }
                    fleet.trace(device.address(), "write", login.userId() + " " + writes);
                },
                isAcknowledged -> {
                    if (isAcknowledged) {
                        writes.forEach(write -> editOracle.onAcknowledged(device, login, write));
                    }
                    done.run();
                });
    }

    private void writeAsBackend(Consumer<Transaction> statements) {
        Database server = fleet.server().database();
        if (server != null) {
            fleet.writeAsBackend(server, statements, isAcknowledged -> isPopulated |= isAcknowledged);
        }
    }

    /** Lets two users remove each other at the same moment. That is rare, or nobody would have a job left. */
    private void dismissEachOther(TeamApp one, TeamApp other) {
        Grant first = one.login();
        Grant second = other.login();
        if (first != null && second != null && !first.userId().equals(second.userId()) && random.nextBoolean()) {
            checks.count("mutual dismissals");
            write(one, (transaction, rights) -> TeamEdits.dismiss(transaction, rights, second.userId()));
            write(other, (transaction, rights) -> TeamEdits.dismiss(transaction, rights, first.userId()));
        }
    }

    /** Lets a user finish a job offline, while the backend takes that job away. */
    private void removeOfflineWorker(TeamApp app) {
        Grant login = app.login();
        if (login != null) {
            DocumentKey work = edits.draw(login.permissions(), TeamSchema.WORK);
            cutUplink(app, random.nextLong(OUTAGE_US_MAX));
            write(app, (transaction, rights) -> edits.addNote(transaction, work));
            writeAsBackend(transaction -> edits.takeAway(transaction, TeamSchema.subjectOf(work), login.userId()));
        }
    }

    private void changeMembershipAsBackend() {
        writeAsBackend(
                transaction -> fleet.trace("backend", "write", edits.changeMembership(transaction, Permissions.ALL)));
    }

    /** Aims a fault at the moment in which a device learns of a change. */
    private void interruptChange(TeamApp app) {
        changeMembershipAsBackend();
        within(
                random.nextBoolean() ? 20_000 : 400_000,
                random.nextInt(3) == 0 ? fleet.network()::resetOne : () -> faults.strike(app.device()));
    }

    /** Removes a user whose device reaches only its neighbours. The user then inserts the membership again. */
    private void rejoinThroughNeighbours(TeamApp app) {
        Grant login = app.login();
        if (login == null) {
            return;
        }
        DocumentKey key = edits.drawOwn(login.permissions(), login.userId());
        cutUplink(app, OUTAGE_US_MAX);
        writeAsBackend(transaction -> {
            if (key.collection().equals(TeamSchema.MEMBERS)) {
                edits.takeAway(transaction, TeamSchema.subjectOf(key), login.userId());
            }
            if (key.collection().equals(TeamSchema.STAFF) || random.nextBoolean()) {
                transaction.delete(key.collection(), key.id());
            }
        });
        within(3_000_000, () -> write(app, (transaction, rights) -> TeamEdits.enrol(transaction, key)));
    }

    private void floodOrDrain(String user) {
        writeAsBackend(random.nextInt(4) == 0 ? TeamEdits::drain : transaction -> TeamEdits.flood(transaction, user));
    }

    private void changeSubscriptions(TeamApp app) {
        checks.count("changes of subscriptions");
        app.subscriptions().change(random);
        fleet.trace(app.device().address(), "subscribe", app.subscriptions().queries());
    }

    /** Lets a user log out and try to become an admin, before anyone logs in. */
    private void logOutAndEnrol(TeamApp app) {
        Grant login = app.login();
        if (login == null) {
            return;
        }
        app.logOut();
        DocumentKey key = edits.drawOwn(Permissions.ALL, login.userId());
        within(2_000_000, () -> {
            if (app.isLoggedOut()) {
                enrolByStatement(app, key);
            }
            within(1_000_000, () -> app.endLogout(pick(TeamSchema.USERS)));
        });
    }

    private void enrolByStatement(TeamApp app, DocumentKey key) {
        String device = app.device().address();
        SimulatedPeer.Process process = Objects.requireNonNull(app.device().process());
        String text = "INSERT INTO " + key.collection()
                + " DOCUMENTS ({'_id': :id, 'role': 'admin'}) ON ID CONFLICT DO UPDATE";
        StatementRun run = process.statements()
                .begin(text, Value.Struct.EMPTY.with("id", key.id().value()), ExecuteOptions.FLEXIBLE);
        fleet.write(
                device,
                process.database(),
                transaction -> {
                    if (app.isLoggedOut()) {
                        checks.count("M5 writes after a logout");
                        run.runIn(transaction).close();
                        checks.report("M5", device + " writes " + TeamSchema.name(key) + " after a logout");
                    }
                },
                isAcknowledged -> run.finish());
    }

    /** Runs the action after a random delay, unless the busy phase has ended by then. */
    private void within(long delayUsMax, Runnable action) {
        long delayUs = random.nextLong(delayUsMax);
        if (time.nowUs() + delayUs < BUSY_US) {
            time.after(delayUs, action);
        }
    }

    /** Also deletes the blobs that the garbage collector would, since its interval is longer than a run. */
    private void evict(TeamApp app, Database database) {
        checks.count("evictions");
        fleet.trace(app.device().address(), "evict", "");
        fleet.write(
                app.device().address(),
                database,
                transaction -> fleet.server().continuityOf(app.device()).onEvicting(edits.evict(transaction)),
                isAcknowledged -> photos.forEach(photo -> database.attachments().discard(photo.id())));
    }

    private void takePhoto(TeamApp app, Attachments attachments) {
        byte[] bytes = new byte[random.nextInt(16, random.nextInt(16) == 0 ? 100_000 : 2_000)];
        random.nextBytes(bytes);
        Upload upload = attachments.upload();
        upload.write(bytes, 0, bytes.length);
        AttachmentId id = upload.finish();
        attachments.add(upload, added -> {
            upload.close();
            if (added instanceof Attachments.Added.Failed(Throwable cause)) {
                fleet.onFailed(app.device().address(), cause);
                return;
            }
            photos.add(new Photo(id, bytes.length));
            Value token = AttachmentToken.of(id, bytes.length, Value.Struct.EMPTY);
            write(
                    app,
                    (transaction, rights) -> edits.addNote(transaction, drawNoted(rights), token),
                    () -> attachments.unpin(id));
        });
    }

    /** Fetches the latest photos, whether or not the user may see them. */
    private void fetchPhotos(TeamApp app, Attachments attachments) {
        for (Photo photo : photos.subList(Math.max(0, photos.size() - 2), photos.size())) {
            attachments.fetch(photo.id(), photo.length(), new FetchListener() {
                @Override
                public void progress(long bytes, long length) {}

                @Override
                public void completed(Blob blob) {
                    attachments.unpin(photo.id());
                }

                @Override
                public void deleted() {}

                @Override
                public void failed(Throwable cause) {
                    fleet.onFailed(app.device().address(), cause);
                }
            });
        }
    }

    /** Gives the server an index that a set or a rule can use. */
    private void createIndex() {
        IndexShape index = pick(TeamSchema.INDEXES);
        Database server = fleet.server().database();
        if (server != null) {
            fleet.trace("backend", "index", index.collection() + " " + index.keys());
            server.indexing().create(index, true, failure -> {
                if (failure != null) {
                    fleet.onFailed("backend", failure);
                }
            });
        }
    }

    private void cutUplink(TeamApp app, long durationUs) {
        String device = app.device().address();
        String server = fleet.server().address();
        fleet.trace(device, "cut", server);
        fleet.network().cut(device, server);
        fleet.network().cut(server, device);
        time.after(durationUs, () -> {
            fleet.trace(device, "heal", server);
            fleet.network().heal(device, server);
        });
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
