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
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.LoginDecision;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies this peer's logins and logouts to its store, one after another, by the steps of {@link LoginDecision}. While
 * the store still shows the former user's work, no session is admitted, since it would send that work under the new
 * user's rights.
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
    private final boolean isServer;
    private final boolean evictsForbidden;

    /**
     * The logins and logouts that are not applied yet; the first one is being applied. A renewal with the same rights
     * adds none.
     */
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();

    /** The callers whose logins have not taken effect yet. */
    private final List<Caller> waiting = new ArrayList<>();

    /** Set while the head of the queue waits for its retry. */
    private Timers.@Nullable Timer retryTimer;

    private @Nullable Rights newest;
    private boolean hasWarned;

    /** Whether the store may hold a {@linkplain LoginTable#lostChange lost change of user}. */
    private boolean mayHaveLostChange;

    /** See {@link Database#setLogin(Login, Runnable, Consumer)}. */
    record Caller(Runnable applied, Consumer<IbidException> failed) {}

    /** @param userId null for a logout */
    private record Rights(@Nullable String userId, Permissions permissions) {}

    /**
     * @param lastCommitMax bounds the former user's commits once the storage has failed. When it recovers, the next
     *     user may write before the retry
     */
    private record Queued(Rights rights, long lastCommitMax) {}

    LoginChanges(Database database, Env env, DatabaseConfig config, Trimming trimming) {
        this.trimming = trimming;
        this.database = database;
        this.env = env;
        this.deliveries = database.sync().deliveries();
        this.isServer = config.sync().isServer();
        this.evictsForbidden = !Ablation.NOREVOKE.isOn();
        database.writer().whenRecovered(this::retryNow);
        database.writer().whenRecovered(deliveries::saveScopesIfDue);
        deliveries.whenCollectionBecomesLocal(this::showLocalCollections);
    }

    void apply(Login login, Caller caller) {
        // A regional server holds the work of its devices, under whatever name it logs in.
        String userId = isServer ? "" : login.grant().userId();
        Rights rights = new Rights(
                login.equals(Login.NONE) ? null : userId, login.grant().permissions());
        waiting.add(caller);
        if (!rights.equals(newest) && !login.grant().isServer()) {
            newest = rights;
            enqueue(rights);
        } else if (queue.isEmpty()) {
            releaseWaiting();
        }
        retryNow();
    }

    /**
     * Applies the newest login again, because a salvage may have brought back an earlier user, or documents that the
     * login may not read.
     */
    void reapply() {
        if (newest != null && queue.isEmpty()) {
            enqueue(newest);
        }
    }

    /**
     * Applies the newest login again. If it preceded the sync scopes, it may have hidden documents of a collection that
     * stays on the device.
     */
    private void showLocalCollections() {
        if (newest != null && queue.size() <= 1) {
            enqueue(newest);
        }
    }

    private void enqueue(Rights rights) {
        queue.add(new Queued(rights, Long.MAX_VALUE));
        updateAdmission();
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
        if (next == null) {
            releaseWaiting();
        } else {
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
            submit(head -> LoginDecision.logOut(head, next.lastCommitMax), decided -> finish());
        } else {
            deliveries.expectRemotePeer();
            LoginDecision login = new LoginDecision(rights.userId(), rights.permissions(), deliveries);
            boolean hasSynced = !database.sync().peers().all().isEmpty();
            submit(head -> login.switchUser(head, hasSynced, next.lastCommitMax), decided -> {
                database.readFailures().guard(database.sync().peers()::dropGoneDocuments);
                updateAdmission();
                if (evictsForbidden) {
                    sweep(rights, login, login.sweep());
                } else {
                    restore(login.restore());
                }
            });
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
            Runnable end = () -> submit(sweep::end, ended -> restore(login.restore()));
            if (sweep.mayLeaveBlobs()) {
                trimming.dropForbidden(unlessFailed(() -> discardBlobs(end)));
            } else {
                end.run();
            }
        });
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
        if (queue.size() > 1) {
            finish();
            return;
        }
        submit(restore::step, decided -> {
            if (decided instanceof Decided.Committed) {
                restore(restore);
            } else {
                finish();
            }
        });
    }

    private void finish() {
        queue.remove();
        hasWarned = false;
        updateAdmission();
        startNext();
    }

    private void submit(Decision step, Consumer<Decided> next) {
        database.writer().submit(step, decided -> {
            try {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    retryLater(cause);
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
            return;
        }
        long failedAt;
        boolean isInEffect;
        try (Published now = database.published()) {
            failedAt = Math.max(now.commitId(), database.writer().lastCommit());
            isInEffect = queue.stream().allMatch(queued -> hidesNothing(queued.rights, now));
        }
        for (int i = queue.size(); i > 0; i--) {
            Queued queued = queue.remove();
            queue.add(new Queued(queued.rights, Math.min(queued.lastCommitMax, failedAt)));
        }
        if (!hasWarned) {
            hasWarned = true;
            log.warn(
                    "Hiding the documents that this device's login may not see failed, and will be retried: {}",
                    cause.getMessage());
        }
        retryTimer = env.timers().after(RETRY_DELAY_MS, this::retryNow);
        if (isInEffect) {
            releaseWaiting();
        } else {
            failWaiting(new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "The login has not taken effect, because hiding the documents that it may not see failed: "
                            + cause.getMessage() + ". That is retried, and the login takes effect when it succeeds",
                    cause));
        }
    }

    private boolean hidesNothing(Rights rights, Published now) {
        try {
            return rights.userId() == null
                    || new LoginDecision(rights.userId(), rights.permissions(), deliveries).hidesNothing(now.image());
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
        List<Caller> failed = List.copyOf(waiting);
        waiting.subList(0, Math.max(0, waiting.size() - 1)).clear();
        failed.forEach(caller -> caller.failed.accept(failure));
    }

    private void releaseWaiting() {
        List<Caller> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(caller -> caller.applied.run());
    }
}
