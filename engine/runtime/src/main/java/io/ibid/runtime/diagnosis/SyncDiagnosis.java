package io.ibid.runtime.diagnosis;

import static io.ibid.core.threshold.SyncThreshold.FINDINGS_PER_CAUSE;

import io.ibid.core.crdt.ManyWriters;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.GraphHistory;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.runtime.sync.SyncState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code system:sync_diagnosis}: one row for each reason why something does not sync, and none if all is well. Any
 * thread but the loop's.
 */
public final class SyncDiagnosis implements SystemCollection {
    private final Database database;
    private final Supplier<SyncState> sync;
    private final RefusedSubscriptions refusedSubscriptions;
    private final UndeliveredCheck undelivered = new UndeliveredCheck();
    private final boolean isServer;
    private final Map<Cause, String> remedies;
    private volatile List<Supplier<List<Finding>>> serverChecks = List.of();
    private volatile Function<SyncFacts, List<Finding>> cellCheck = any -> List.of();

    /** @param remedies replace those that do not apply to this platform */
    public SyncDiagnosis(
            Database database,
            Supplier<SyncState> sync,
            RefusedSubscriptions refusedSubscriptions,
            boolean isServer,
            Map<Cause, String> remedies) {
        this.database = database;
        this.sync = sync;
        this.refusedSubscriptions = refusedSubscriptions;
        this.isServer = isServer;
        this.remedies = remedies;
    }

    /** Adds a source of findings that only a server knows, such as those on its users' permissions. */
    public synchronized void addServerCheck(Supplier<List<Finding>> check) {
        serverChecks = Stream.concat(serverChecks.stream(), Stream.of(check)).toList();
    }

    /** Sets the source of a server's {@linkplain UpstreamReport#findings findings as a cell}. */
    public void setCellCheck(Function<SyncFacts, List<Finding>> check) {
        cellCheck = check;
    }

    @Override
    public String name() {
        return "sync_diagnosis";
    }

    @Override
    public List<Value.Struct> rows() {
        Map<Cause, Map<String, Finding>> byCause = new EnumMap<>(Cause.class);
        for (Finding finding : findings()) {
            byCause.computeIfAbsent(finding.cause(), first -> new LinkedHashMap<>())
                    .putIfAbsent(finding.id(), finding);
        }
        return byCause.values().stream()
                .flatMap(alike -> limited(List.copyOf(alike.values())).stream())
                .map(this::row)
                .toList();
    }

    private Value.Struct row(Finding finding) {
        String remedy = remedies.get(finding.cause());
        return remedy == null ? finding.row() : finding.row().with("remedy", Value.of(remedy));
    }

    /**
     * Limits the findings of one cause, which a server may have for thousands of devices. The last listed finding
     * counts the others.
     */
    private static List<Finding> limited(List<Finding> alike) {
        List<Finding> listed = new ArrayList<>(alike.subList(0, FINDINGS_PER_CAUSE.cap(alike.size())));
        if (listed.size() < alike.size()) {
            Finding last = listed.removeLast();
            listed.add(last.withMessage(last.message() + " Similar findings that are not listed: "
                    + (alike.size() - listed.size() - 1) + "."));
        }
        return listed;
    }

    private List<Finding> findings() {
        List<Finding> findings = new ArrayList<>(refusedSubscriptions.findings());
        try {
            findings.addAll(syncFindings());
            serverChecks.forEach(check -> findings.addAll(check.get()));
            findings.addAll(LossCheck.findings(database));
        } catch (IbidException failure) {
            // The damage that stops a check is itself the finding.
            if (failure.code() != ErrorCode.STORE_CORRUPT
                    || database.damageWatch().damage() == null) {
                throw failure;
            }
        }
        findings.addAll(LossCheck.damage(database));
        return findings;
    }

    private List<Finding> syncFindings() {
        database.writer().verifyFiles();
        Throwable failure = database.writer().readOnlyCause();
        if (failure != null) {
            return List.of(new Finding(
                    Cause.STORAGE_FAILED,
                    "The storage of this peer has failed, so it accepts no changes (" + failure.getMessage() + ")."));
        }
        SyncFacts state = sync.get().facts();
        if (state == null) {
            return List.of(new Finding(Cause.SYNC_STOPPED, "Sync is not started on this peer."));
        }
        try (Published snapshot = database.published()) {
            Facts facts = gather(state, snapshot);
            GraphHistory history = database.presence().history();
            return Stream.of(
                            ConnectionCheck.findings(facts),
                            DiscoveryCheck.findings(facts),
                            RadioCheck.findings(facts),
                            DataCheck.findings(facts),
                            ReturnCheck.findings(
                                    isServer ? database.sync().status().recipients() : List.of(),
                                    snapshot.source(ReadSettings.SHOWN)),
                            undelivered.findings(database, snapshot),
                            manyWriters(snapshot),
                            AttachmentCheck.findings(database, isServer),
                            ScopeCheck.findings(facts, history),
                            cellCheck.apply(state),
                            RelayCheck.findings(facts, history))
                    .flatMap(List::stream)
                    .toList();
        }
    }

    private List<Finding> manyWriters(Published snapshot) {
        return database.manyWriters().documents(snapshot).stream()
                .map(key -> new Finding(Cause.MANY_WRITERS, ManyWriters.describe(key.collection(), key.id()))
                        .withCollection(key.collection()))
                .toList();
    }

    private Facts gather(SyncFacts state, Published snapshot) {
        PresenceGraph graph = database.presence().graph();
        return new Facts(
                database.presence().own(),
                isServer,
                !sync.get().listening().isEmpty(),
                ownLogin(state),
                database.chooser().syncGroup(),
                snapshot.collections().stream()
                        .filter(name -> !name.startsWith("__"))
                        .toList(),
                state,
                graph,
                database.chooser().statuses(),
                sync.get().lanStatus(),
                sync.get().radioStatuses(),
                peer -> Sentences.peer(peer, deviceName(peer, graph, snapshot)));
    }

    /** Returns the state of this peer's login. A grant that was never issued means that the peer has no login. */
    private Facts.OwnLogin ownLogin(SyncFacts state) {
        if (state.grant().issuedAtMs() == 0 || sync.get().hasCredential()) {
            return Facts.OwnLogin.NO_DEFECT;
        }
        // The device counts the lifetime in whole seconds, so it may give up a login a moment before the grant ends.
        return state.grant().isExpiredAt(database.clock().wallMs() + 1_000)
                ? Facts.OwnLogin.EXPIRED
                : Facts.OwnLogin.REVOKED;
    }

    /** Returns the name of a device from presence, or from the report that the device has sent to this server. */
    private @Nullable String deviceName(PeerKey peer, PresenceGraph graph, Published snapshot) {
        PresenceGraph.Member member = graph.member(peer);
        PeerDescription description = member == null ? null : member.description();
        if (description != null) {
            return description.deviceName();
        }
        Row reported = snapshot.source(database.settings().reading())
                .find(DocumentKey.SMALL_PEER_INFO, DocumentId.of(Value.of(peer.toString())), Typing.FLEXIBLE);
        return reported != null && reported.document().get("device_name") instanceof Value.Text(String name)
                ? name
                : null;
    }
}
