package io.ibid.server.auth;

import static io.ibid.core.threshold.SyncThreshold.FINDINGS_PER_CAUSE;

import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.auth.DeviceTokens.Token;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds failing and truncated sets, and missing indexes, for {@code system:sync_diagnosis}. Every finding comes from the
 * present snapshot, so none outlasts its cause. A console polls the diagnosis, so each run examines only some logins:
 * those that had a finding, those whose sets a session keeps evaluated, and the others in turn. Thread-safe.
 */
final class PermissionsDiagnosis {
    /** The logins for which one run compiles the rules and runs the queries. */
    static final int EVALUATIONS_MAX = 32;

    /** A run examines no further login after this time. */
    private static final Duration TIME_MAX = Duration.ofSeconds(1);

    private final OpenDatabase database;
    private final KnownLogins known;
    private final Predicate<Token> isValid;

    /** Guards {@link #runs}, and keeps the ranks of the logins from changing while a run sorts them. */
    private final ReentrantLock lock = new ReentrantLock();

    private long runs;

    PermissionsDiagnosis(OpenDatabase database, KnownLogins known, Predicate<Token> isValid) {
        this.database = database;
        this.known = known;
        this.isValid = isValid;
    }

    List<Finding> findings() {
        lock.lock();
        try (Published snapshot = database.published()) {
            return examineLogins(++runs, snapshot);
        } finally {
            lock.unlock();
        }
    }

    private List<Finding> examineLogins(long run, Published snapshot) {
        List<KnownLogin> logins = known.newestFirst().stream()
                .sorted(Comparator.comparingLong(login -> login.rank))
                .toList();
        MissingIndexes indexes = new MissingIndexes(snapshot.source(ReadSettings.SHOWN));
        Map<Cause, Set<Finding>> byCause = new EnumMap<>(Cause.class);
        long startNs = System.nanoTime();
        int evaluations = 0;
        for (KnownLogin login : logins) {
            Membership evaluated = login.sessionSets();
            if (evaluated == null && evaluations == EVALUATIONS_MAX) {
                continue;
            }
            login.rank = run;
            if (isValid.test(login.token())) {
                evaluations += evaluated == null ? 1 : 0;
                EvaluatedRights rights =
                        evaluated == null ? login.evaluate(snapshot) : EvaluatedRights.of(evaluated, snapshot);
                for (Finding finding : findingsOf(login, rights, indexes)) {
                    Set<Finding> alike = byCause.computeIfAbsent(finding.cause(), first -> new LinkedHashSet<>());
                    if (alike.add(finding) && !FINDINGS_PER_CAUSE.isExceededBy(alike.size())) {
                        login.rank = KnownLogin.SUSPECT;
                    }
                }
            }
            if (System.nanoTime() - startNs > TIME_MAX.toNanos()) {
                break;
            }
        }
        return byCause.values().stream().flatMap(Set::stream).toList();
    }

    private static List<Finding> findingsOf(KnownLogin login, EvaluatedRights rights, MissingIndexes indexes) {
        String user = "the user " + Json.write(Value.of(login.grant().userId()));
        return switch (rights) {
            case EvaluatedRights.Failed failed ->
                List.of(new Finding(
                        Cause.SET_FAILING,
                        "A set of " + user + " fails, so the server cannot serve that user.",
                        null,
                        null,
                        null,
                        null,
                        failed.cause()));
            case EvaluatedRights.Filled filled ->
                Stream.concat(
                                filled.sets().stream()
                                        .filter(SetValues::isTruncated)
                                        .map(set -> truncated(set, user)),
                                indexes.of(filled, login.grant()).stream())
                        .toList();
        };
    }

    private static Finding truncated(SetValues set, String user) {
        String message = "The set " + set.name() + " of " + user
                + " does not fit into a login, so its last values give no access.";
        return new Finding(Cause.SET_TRUNCATED, message, null, null, set.collection(), null, null);
    }
}
