package io.ibid.server.auth;

import static io.ibid.core.threshold.SyncThreshold.FINDINGS_PER_CAUSE;
import static io.ibid.core.threshold.TransportThreshold.PERMISSIONS_BYTES;

import io.ibid.core.auth.SetLimit;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.auth.DeviceTokens.LoginToken;
import io.ibid.server.backup.RestoreHold;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds held logins, sets that fail or reach a limit, and missing indexes, for {@code system:sync_diagnosis}. Every finding comes from the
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
    private final Memberships memberships;
    private final RestoreHold hold;
    private final Predicate<LoginToken> isValid;

    /** Guards {@link #runs}, and keeps the ranks of the logins from changing while a run sorts them. */
    private final ReentrantLock lock = new ReentrantLock();

    private long runs;

    PermissionsDiagnosis(
            OpenDatabase database,
            KnownLogins known,
            Memberships memberships,
            RestoreHold hold,
            Predicate<LoginToken> isValid) {
        this.database = database;
        this.known = known;
        this.memberships = memberships;
        this.hold = hold;
        this.isValid = isValid;
    }

    List<Finding> findings() {
        lock.lock();
        try (Published snapshot = database.published()) {
            return Stream.concat(hold.findings().stream(), examineLogins(++runs, snapshot).stream())
                    .toList();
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
                EvaluatedRights rights = evaluated == null
                        ? login.evaluate(memberships, snapshot)
                        : EvaluatedRights.of(evaluated, snapshot);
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
                                        .flatMap(set ->
                                                limitsOf(set, login.grant().userId(), login.isOlderDevice()).stream()),
                                indexes.of(filled, login.grant()).stream())
                        .toList();
        };
    }

    static List<Finding> limitsOf(SetValues set, String userId, boolean isOlderDevice) {
        Map<SetLimit, String> details = new EnumMap<>(SetLimit.class);
        if (set.inCredential() < set.values().size()) {
            details.put(
                    isOlderDevice ? SetLimit.ONLY_CREDENTIAL : SetLimit.CREDENTIAL,
                    "A credential has at most " + PERMISSIONS_BYTES.value() + " bytes of rules, and holds "
                            + set.inCredential() + " of the " + set.values().size() + " values."
                            + (set.tooLargeForCredential() == 0
                                    ? ""
                                    : " Values that are too large for any credential: " + set.tooLargeForCredential()
                                            + ". If they are arrays, give the set \"flatten\": true."));
        }
        if (set.exceedsLimit()) {
            details.put(
                    SetLimit.SERVER,
                    "The server keeps the first " + set.values().size() + " values.");
        }
        if (set.skipped() > 0) {
            details.put(
                    SetLimit.SKIPPED,
                    set.skippedExamples().stream()
                            .map(example ->
                                    " The document " + example.id() + " is skipped, because " + example.reason() + ".")
                            .collect(Collectors.joining("", "Skipped documents: " + set.skipped() + ".", "")));
        }
        return details.entrySet().stream()
                .map(limit -> Finding.ofSet(limit.getKey(), set.name(), userId, set.collection(), limit.getValue()))
                .toList();
    }
}
