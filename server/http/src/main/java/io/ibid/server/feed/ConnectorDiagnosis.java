package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.http.Fields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Turns the status of connectors into the findings of {@code doctor}. Stateless. */
final class ConnectorDiagnosis {
    /** The lag in either direction from which a connector counts as behind. */
    static final int LAG_SECONDS_MAX = 60;

    /** By default PostgreSQL keeps about this much WAL anyway, as its {@code max_wal_size}. */
    static final long RETAINED_WAL_BYTES_MAX = 1L << 30;

    private ConnectorDiagnosis() {}

    /**
     * Returns rows in the form of {@code system:sync_diagnosis}.
     *
     * @param showsErrors whether a row may quote an error, which can name hosts and users
     */
    static List<Value> of(List<ConnectorStatus> connectors, boolean showsErrors) {
        return connectors.stream()
                .flatMap(connector -> findings(connector, showsErrors).stream())
                .sorted(Comparator.comparing(Finding::cause))
                .<Value>map(Finding::row)
                .toList();
    }

    private static List<Finding> findings(ConnectorStatus connector, boolean showsErrors) {
        List<Finding> findings = new ArrayList<>();
        Connector.Progress progress = connector.progress();
        String subject = "The connector " + connector.name();
        Connector.Problem problem = progress.problem();
        long lagSeconds = (long) Math.max(connector.pushLagSeconds(), progress.pullLagSeconds());
        if (problem != null && progress.state() == Connector.State.COPYING) {
            findings.add(new Finding(
                    Cause.CONNECTOR_BEHIND,
                    subject + " cannot begin its copy while an older transaction is open in PostgreSQL.",
                    null,
                    connector.name(),
                    null,
                    problem.remedy(),
                    showsErrors ? problem.error() : null));
        } else if (problem != null) {
            boolean isHalted = progress.state() == Connector.State.HALTED;
            String predicate = switch (progress.state()) {
                case HALTED -> " has halted.";
                case PAUSED -> " has paused a table, which resumes by itself once the cause is removed.";
                default -> " fails, and retries by itself.";
            };
            findings.add(new Finding(
                    isHalted ? Cause.CONNECTOR_HALTED : Cause.CONNECTOR_FAILING,
                    subject + predicate + " Changes that wait for PostgreSQL: " + connector.pendingEvents() + ".",
                    null,
                    connector.name(),
                    null,
                    showsErrors && !problem.remedy().isEmpty() ? problem.remedy() : null,
                    showsErrors ? problem.error() : null));
        } else if (progress.state() == Connector.State.STREAMING && lagSeconds >= LAG_SECONDS_MAX) {
            findings.add(finding(Cause.CONNECTOR_BEHIND, connector, subject + " is " + lagSeconds + " s behind."));
        }
        if (!progress.missingTables().isEmpty()) {
            findings.add(new Finding(
                    Cause.TABLE_MISSING,
                    subject + " has tables that no longer exist. Their documents stay, and writes to them are listed.",
                    null,
                    connector.name(),
                    null,
                    null,
                    showsErrors ? String.join(", ", progress.missingTables()) : null));
        }
        findings.addAll(newColumns(connector, showsErrors));
        for (String warning : progress.keyWarnings()) {
            findings.add(new Finding(
                    Cause.KEY_IN_SEQUENCE,
                    subject + " has received a device's key that a sequence may give to another row.",
                    null,
                    connector.name(),
                    null,
                    null,
                    showsErrors ? warning : null));
        }
        Connector.Problem refusal = connector.waiting().problem();
        if (refusal != null) {
            findings.add(new Finding(
                    Cause.WRITES_WAITING,
                    subject + " has set writes aside, which PostgreSQL refuses for now. Writes that wait: "
                            + connector.waiting().writes() + ".",
                    null,
                    connector.name(),
                    null,
                    showsErrors ? refusal.remedy() : null,
                    showsErrors ? refusal.error() : null));
        }
        if (progress.retainedWalBytes() >= RETAINED_WAL_BYTES_MAX) {
            findings.add(finding(
                    Cause.WAL_RETAINED,
                    connector,
                    subject + " makes PostgreSQL keep " + (progress.retainedWalBytes() >> 20)
                            + " MiB of WAL, which can fill its disk."));
        }
        return findings;
    }

    /** A column that the option {@code columns} lacks is no finding, since that option asks for it to stay out. */
    private static List<Finding> newColumns(ConnectorStatus connector, boolean showsErrors) {
        if (!(connector.settings().get(ConnectorStatus.NEW_COLUMNS) instanceof Value.Array(List<Value> reports))) {
            return List.of();
        }
        return reports.stream()
                .map(report -> new Fields((Value.Struct) report))
                .filter(report -> !report.text("state").equals("unlisted"))
                .map(report -> {
                    boolean syncs = report.text("state").equals("syncs");
                    return new Finding(
                            syncs ? Cause.SECRET_SYNCS : Cause.COLUMN_HELD_BACK,
                            "The connector " + connector.name()
                                    + (syncs
                                            ? " syncs a column that looks like a secret."
                                            : " holds back a column until you allow or omit it."),
                            null,
                            connector.name(),
                            null,
                            showsErrors ? report.text("remedy") : null,
                            showsErrors ? report.text("message") : null);
                })
                .toList();
    }

    private static Finding finding(Cause cause, ConnectorStatus connector, String message) {
        return new Finding(cause, message, null, connector.name(), null, null, null);
    }
}
