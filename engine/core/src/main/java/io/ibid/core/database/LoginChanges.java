package io.ibid.core.database;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.redelivery.Trimming;
import io.ibid.core.relay.FormerWork;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.LoginDecision;
import io.ibid.core.store.decision.LossSweep;
import io.ibid.core.store.decision.SetsUpdate;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.OwnSets;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies this peer's logins, logouts and changes of sets to its store, one after another, by the steps of
 * {@link LoginDecision}. While the store still shows the former user's work, no session is admitted, since it would send
 * that work under the new user's rights.
 *
 * <p>A login takes effect when the store shows nothing that the login may not see. If the storage rejects a step before
 * that, the caller gets the failure, and the login takes effect with a later retry. Loop only.
 */
final class LoginChanges {
    private static final Logger log = Logs.of(LoginChanges.class);

    private static final long RETRY_DELAY_MS = 2_000;

    private final Database database;
    private final Env env;
    private final Deliveries deliveries;
    private final Trimming trimming;
    private final LossCleanup cleanup;
    private final boolean isServer;
    private final boolean evictsForbidden;

    /**
     * The passes that are not applied yet; the first one is being applied. A renewal with the same rights
     * adds none.
     */
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();

    /** The callers whose logins have not taken effect yet. */
    private final List<Waiter<Caller>> waiting = new ArrayList<>();

    /** The callbacks of {@link #whenApplied}. */
    private final List<Waiter<Consumer<@Nullable Throwable>>> sessions = new ArrayList<>();

    /** The number of the pass that was queued last. */
    private long lastPass;

    /** Set while the head of the queue waits for its retry. */
    private Timers.@Nullable Timer retryTimer;

    private @Nullable Rights newest;
    private boolean hasWarned;

    /** Whether the store may hold a {@linkplain LoginTable#lostChange lost change of user}. */
    private boolean mayHaveLostChange;

    /** See {@link Database#setLogin(Login, Runnable, Consumer)}. */
    record Caller(Runnable applied, Consumer<IbidException> failed) {}

    /** A callback that is due once the pass with this number has finished. */
    private record Waiter<T>(long pass, T callback) {}

    /**
     * @param userId null for a logout
     * @param credential with sets, the first one under these rules, since an exchange changes nothing in the store
     */
    private record Rights(
            @Nullable String userId,
            Permissions credential,
            @Nullable UserSets sets,
            boolean isRemembered) {
        boolean isRenewedBy(Rights next) {
            return Objects.equals(userId, next.userId)
                    && Objects.equals(sets, next.sets)
                    && (sets != null || credential.equals(next.credential));
        }
    }

    /** The steps that a pass needs. Each kind includes the earlier ones. */
    private enum Kind {
        SETS,
        GAIN,
        LOGIN
    }

    /**
     * One pass over the steps.
     *
     * @param lastCommitMax bounds the former user's commits if the next user may write before the pass runs: behind a change
     *     of sets, or after a failure of the storage
     */
    private record Queued(long number, Rights rights, Kind kind, AtomicLong lastCommitMax) {
        void limitTo(long commit) {
            long known = lastCommitMax.get();
            if (commit < known && !lastCommitMax.compareAndSet(known, commit)) {
                limitTo(commit);
            }
        }
    }

    LoginChanges(Database database, Env env, DatabaseConfig config, Trimming trimming) {
        this.trimming = trimming;
        this.database = database;
        this.env = env;
        this.cleanup = new LossCleanup(database, env.timers(), trimming);
        this.deliveries = database.sync().deliveries();
        this.isServer = config.sync().isServer();
        this.evictsForbidden = !Ablation.KEEP_AFTER_RIGHT_ENDS.isOn();
        database.writer().whenRecovered(this::retryNow);
        database.writer().whenRecovered(deliveries::saveScopesIfDue);
        deliveries.whenCollectionBecomesLocal(this::showLocalCollections);
    }

    /** @param sets null if the login has none */
    void apply(Login login, @Nullable UserSets sets) {
        // A regional server holds the work of its devices, under whatever name it logs in.
        String userId = isServer ? "" : login.grant().userId();
        Rights rights = new Rights(
                login.equals(Login.NONE) ? null : userId, login.grant().permissions(), sets, login.isRemembered());
        if ((newest == null || !newest.isRenewedBy(rights)) && !login.grant().isServer()) {
            newest = rights;
            enqueue(rights, Kind.LOGIN);
            if (queue.size() > 1 && queue.element().rights.sets != null) {
                markLastCommit(queue.getLast());
            }
        }
    }

    /** Takes the place at the write lock that the pass would have without the changes of sets before it. */
    private void markLastCommit(Queued pass) {
        database.writer()
                .submit(
                        head -> {
                            pass.limitTo(head.commitId());
                            return Change.NOTHING;
                        },
                        decided -> {}); // a failed storage also fails the running pass, which then sets the limit
    }

    /** Reports to the caller when the newest login has taken effect. */
    void await(Caller caller) {
        waiting.add(new Waiter<>(lastPass, caller));
        if (queue.isEmpty()) {
            releaseWaiting(lastPass);
        }
        retryNow();
    }

    /** Applies a change of the newest login's sets. */
    void applySets(boolean hasGained) {
        enqueue(Objects.requireNonNull(newest), hasGained ? Kind.GAIN : Kind.SETS);
    }

    /** See {@link OwnSets#whenApplied}. */
    void whenApplied(Consumer<@Nullable Throwable> done) {
        if (isApplied()) {
            done.accept(null);
        } else {
            sessions.add(new Waiter<>(lastPass, done));
        }
    }

    boolean isApplied() {
        return queue.isEmpty();
    }

    /**
     * Applies the newest login again, because a salvage may have brought back an earlier user, or documents that the
     * login may not read.
     */
    void reapply() {
        if (newest != null) {
            enqueue(newest, Kind.LOGIN);
        }
    }

    /**
     * Applies the newest login again. If it preceded the sync scopes, it may have hidden documents of a collection that
     * stays on the device.
     */
    private void showLocalCollections() {
        if (newest != null) {
            enqueue(newest, Kind.LOGIN);
        }
    }

    /** Merges the pass into the last one, if that has the same rights and has not started. */
    private void enqueue(Rights rights, Kind kind) {
        if (queue.size() > 1 && queue.getLast().rights.equals(rights)) {
            Queued last = queue.getLast();
            Queued merged = new Queued(
                    last.number, rights, kind.compareTo(last.kind) > 0 ? kind : last.kind, last.lastCommitMax);
            queue.removeLast();
            queue.add(merged);
            return;
        }
        queue.add(new Queued(lastPass + 1, rights, kind, new AtomicLong(Long.MAX_VALUE)));
        lastPass++;
        if (kind == Kind.LOGIN) {
            updateAdmission();
        }
        if (queue.size() == 1) {
            startNext();
        }
    }

    @RetriedOnFullHeap
    private void updateAdmission() {
        try (Published now = database.published()) {
            LoginTable.User present = LoginTable.present(now.image());
            long users = queue.stream()
                    .map(queued -> queued.rights.userId())
                    .filter(id -> id != null && (present == null || !id.equals(present.id())))
                    .distinct()
                    .count();
            // A store's first user inherits its documents, so that login is no change of user.
            mayHaveLostChange = LoginTable.lostChange(now.image()) != null;
            database.sync()
                    .setChangingUser(users > (present == null ? 1 : 0) || (mayHaveLostChange && !queue.isEmpty()));
        } catch (IbidException unreadable) {
            log.debug("Reading the present user failed, and will be retried: {}", unreadable.getMessage());
            mayHaveLostChange = true;
            database.sync().setChangingUser(true);
            env.timers().after(RETRY_DELAY_MS, this::updateAdmission);
        }
    }

    private void startNext() {
        Queued next = queue.peek();
        if (next != null) {
            start(next);
        }
    }

    @RetriedOnFullHeap
    private void start(Queued next) {
        Rights rights = next.rights;
        if (mayHaveLostChange) {
            deliveries.expectRemotePeer();
            submit(head -> LoginDecision.repeatLostChange(head, deliveries), decided -> {
                mayHaveLostChange = false;
                startNext();
            });
        } else if (rights.userId() == null) {
            submit(head -> LoginDecision.logOut(head, next.lastCommitMax.get()), decided -> finish());
        } else if (next.kind == Kind.LOGIN) {
            deliveries.expectRemotePeer();
            LoginDecision login = decisionFor(rights);
            boolean hasSynced = !database.sync().peers().all().isEmpty();
            BiFunction<Head, SetsUpdate, Change> step = (head, sets) ->
                    login.switchUser(head, hasSynced, next.lastCommitMax.get(), sets, rights.isRemembered);
            submitWithSets(rights, step, () -> {
                database.taskRecovery().guard(database.sync().peers()::dropGoneDocuments);
                updateAdmission();
                evictForbidden(rights, login);
            });
        } else {
            LoginDecision login = decisionFor(rights);
            submitWithSets(rights, login::updateSets, () -> evictForbidden(rights, login));
        }
    }

    private LoginDecision decisionFor(Rights rights) {
        UserSets sets = rights.sets;
        return new LoginDecision(
                Objects.requireNonNull(rights.userId),
                rights.credential,
                sets == null ? null : sets::permissions,
                deliveries);
    }

    private void evictForbidden(Rights rights, LoginDecision login) {
        if (evictsForbidden) {
            sweep(rights, login, login.sweep());
        } else {
            restore(login.restore());
        }
    }

    private void sweep(Rights rights, LoginDecision login, LoginDecision.Sweep sweep) {
        submit(sweep::step, decided -> {
            if (!sweep.isAtEnd() && !isSuperseded(rights)) {
                sweep(rights, login, sweep);
                return;
            }
            if (sweep.evicted() > 0) {
                log.info("Evicted {} documents that this device is no longer permitted to hold", sweep.evicted());
            }
            Runnable next = () -> sweepLosses(rights, login, login.lossSweep());
            Runnable end = () -> submitWithSets(rights, sweep::end, next);
            if (sweep.mayLeaveBlobs()) {
                trimming.dropForbidden(unlessFailed(() -> discardBlobs(end)));
            } else if (sweep.wasDue()) {
                end.run();
            } else {
                next.run();
            }
        });
    }

    private void sweepLosses(Rights rights, LoginDecision login, LossSweep sweep) {
        Runnable again = () -> sweepLosses(rights, login, sweep);
        if (rights.sets == null || isSuperseded(rights)) {
            restore(login.restore());
        } else if (sweep.needsSearch()) {
            env.offload().run(() -> search(sweep), unlessFailed(again));
        } else if (sweep.needsStep()) {
            submit(sweep::step, decided -> {
                sweep.blobs().forEach(database.attachments()::discard);
                again.run();
            });
        } else if (sweep.hasLosses()) {
            log.debug("Evicted {} documents whose values have left this device's sets", sweep.evicted());
            submitWithSets(rights, sweep::end, () -> restore(login.restore()));
        } else {
            restore(login.restore());
        }
    }

    private void search(LossSweep sweep) {
        try (Published now = database.published()) {
            sweep.search(now);
        }
    }

    /**
     * Deletes all blobs that no document refers to. The store does not know which documents they belonged to, so any of
     * them may be forbidden.
     */
    private void discardBlobs(Runnable next) {
        database.attachments().discardUnreferenced(unlessFailed(next));
    }

    private Consumer<@Nullable Throwable> unlessFailed(Runnable next) {
        return failure -> {
            try {
                if (failure == null) {
                    next.run();
                } else {
                    retryLater(failure);
                }
            } catch (OutOfMemoryError full) {
                retryAbortedStep();
                throw full;
            }
        };
    }

    /**
     * Returns whether a later login is queued, which sweeps by its own rules. Sessions already follow those rules, and
     * would bring back the documents that an earlier sweep evicts.
     */
    private boolean isSuperseded(Rights rights) {
        return newest != null && newest.userId() != null && !newest.equals(rights);
    }

    /**
     * Shows the user's hidden documents again, but only for the newest login. Otherwise the restored work could get
     * commits that count as the next user's.
     */
    private void restore(LoginDecision.Restore restore) {
        if (queue.element().kind == Kind.SETS || !hasOnlyPassesOf(queue.element().rights)) {
            finish();
            return;
        }
        submit(restore::step, decided -> {
            if (decided instanceof Decided.Committed) {
                restore(restore);
            } else {
                showFormerWork(database.sync().access().formerWork());
            }
        });
    }

    private void showFormerWork(@Nullable FormerWork work) {
        Decision step;
        try (Published now = database.published()) {
            step = work != null && hasOnlyPassesOf(queue.element().rights) ? work.nextStep(now) : null;
        } catch (IbidException unreadable) {
            postponeFormerWork(unreadable);
            return;
        }
        if (step == null) {
            finish();
        } else {
            submit(step, decided -> showFormerWork(work), this::postponeFormerWork);
        }
    }

    /** Sessions wait for the pass, and on a full disk only a delivery may free the space. So the pass does not retry. */
    private void postponeFormerWork(Throwable cause) {
        log.warn("The work of former users stays hidden until its delivery or the next login: {}", cause.getMessage());
        finish();
    }

    private boolean hasOnlyPassesOf(Rights rights) {
        return queue.stream().allMatch(queued -> queued.rights.equals(rights));
    }

    private void finish() {
        Queued finished = queue.remove();
        hasWarned = false;
        if (finished.kind == Kind.LOGIN) {
            updateAdmission();
        }
        boolean hasNext = !queue.isEmpty(); // otherwise a pass that a callback queues starts itself
        database.taskRecovery().guard(() -> report(finished));
        if (hasNext) {
            startNext();
        }
    }

    /** Later changes of the same login's sets hold nobody back, so a stream of them starves no caller. */
    private void report(Queued finished) {
        if (hasOnlyPassesOf(finished.rights)) {
            releaseWaiting(finished.number);
        }
        takeUpTo(finished.number, sessions).forEach(done -> done.accept(null));
        cleanup.runIfDue();
    }

    private static <T> List<T> takeUpTo(long pass, List<Waiter<T>> waiters) {
        List<T> due = waiters.stream()
                .filter(waiter -> waiter.pass <= pass)
                .map(Waiter::callback)
                .toList();
        waiters.subList(0, due.size()).clear();
        return due;
    }

    /** Submits a step that also stores the newest sets. */
    private void submitWithSets(Rights rights, BiFunction<Head, SetsUpdate, Change> step, Runnable next) {
        UserSets sets = rights.sets;
        SetsUpdate update = sets == null ? SetsUpdate.NONE : sets.beginSaving();
        submit(head -> step.apply(head, update), decided -> {
            if (sets != null) {
                sets.onSaved();
            }
            next.run();
        });
    }

    private void submit(Decision step, Consumer<Decided> next) {
        submit(step, next, this::retryLater);
    }

    private void submit(Decision step, Consumer<Decided> next, Consumer<Throwable> onFailure) {
        database.writer().submit(step, decided -> {
            try {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    onFailure.accept(cause);
                } else {
                    next.accept(decided);
                }
            } catch (OutOfMemoryError full) {
                retryAbortedStep();
                throw full;
            }
        });
    }

    /** Each step starts the next one last, so none is in flight after a full heap has aborted one. */
    @RetriedOnFullHeap
    private void retryAbortedStep() {
        if (retryTimer == null && !queue.isEmpty()) {
            retryTimer = env.timers().after(RETRY_DELAY_MS, this::retryNow);
        }
    }

    private void retryLater(Throwable cause) {
        if (cause instanceof IbidException e && e.code() == ErrorCode.STORE_CLOSED) {
            failWaiting(e);
            failSessions(e);
            return;
        }
        long failedAt;
        boolean isInEffect;
        try (Published now = database.published()) {
            failedAt = Math.max(now.commitId(), database.writer().lastCommit());
            isInEffect = queue.stream().allMatch(queued -> hidesNothing(queued.rights, now));
        }
        queue.forEach(queued -> queued.limitTo(failedAt));
        if (!hasWarned) {
            hasWarned = true;
            log.warn(
                    "Hiding the documents that this device's login may not see failed, and will be retried: {}",
                    cause.getMessage());
        }
        retryTimer = env.timers().after(RETRY_DELAY_MS, this::retryNow);
        if (isInEffect) {
            releaseWaiting(lastPass);
        } else {
            failWaiting(new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "The login has not taken effect, because hiding the documents that it may not see failed: "
                            + cause.getMessage() + ". That is retried, and the login takes effect when it succeeds",
                    cause));
        }
        failSessions(cause);
    }

    private void failSessions(Throwable cause) {
        takeUpTo(lastPass, sessions).forEach(done -> done.accept(cause));
    }

    private boolean hidesNothing(Rights rights, Published now) {
        try {
            return rights.userId() == null
                    || decisionFor(rights)
                            .hidesNothing(now.image(), rights.sets == null ? SetsUpdate.NONE : rights.sets.unsaved());
        } catch (IbidException unreadable) {
            log.debug("Reading what a login must hide failed: {}", unreadable.getMessage());
            return false;
        }
    }

    private void retryNow() {
        if (retryTimer != null) {
            retryTimer.cancel();
            retryTimer = null;
            startNext();
        }
    }

    /**
     * Reports the failure to all callers. Only the newest keeps waiting, so that renewals on a full disk do not pile
     * up.
     */
    private void failWaiting(IbidException failure) {
        List<Caller> failed = waiting.stream().map(Waiter::callback).toList();
        waiting.subList(0, Math.max(0, waiting.size() - 1)).clear();
        failed.forEach(caller -> caller.failed.accept(failure));
    }

    private void releaseWaiting(long pass) {
        takeUpTo(pass, waiting).forEach(caller -> caller.applied.run());
    }
}
