package io.ibid.cluster.node;

import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.server.admin.BackupMonitor;
import io.ibid.server.database.DatabaseArchive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the {@link ReplicaReport}s of all servers say about the archive. Earlier releases say nothing, and have none.
 *
 * @param databases not empty
 */
record ArchiveReports(List<ClusterReport.Response> responses, List<Create> databases) {
    private static final String LOCATION = "archive";
    private static final String IDENTITY = "archiveIdentity";
    private static final String PROBLEM = "archiveProblem";
    private static final String CAUSE = "archiveCause";

    /** Adds the archive's fields to the report of one replica. */
    static void describe(ClusterArchive archive, String databaseId, Value.Struct.Builder replica) {
        replica.put(LOCATION, Value.of(archive.location())).put(IDENTITY, Value.of(archive.identity()));
        DatabaseArchive led = archive.of(databaseId);
        if (led != null) {
            BackupMonitor.findingsOf(led.status())
                    .findFirst()
                    .ifPresent(finding -> replica.put(
                                    CAUSE, Value.of(finding.cause().name()))
                            .put(PROBLEM, Value.of(finding.message())));
        }
    }

    /** Returns the sentences for the cluster's status. */
    Stream<String> warnings() {
        Stream<String> problems = databases.stream()
                .flatMap(database ->
                        texts(database, PROBLEM).map(problem -> "Database " + database.id() + ": " + problem));
        if (isShared()) {
            return problems;
        }
        String locations = reporting()
                .map(response -> response.server().url() + " has "
                        + (response.field(databases.getFirst(), LOCATION) instanceof Value.Text(String location)
                                ? location
                                : "none"))
                .collect(Collectors.joining(", "));
        return Stream.concat(
                Stream.of("The servers do not share one archive, so a failover can leave a gap in it: " + locations
                        + ". Give all the same --archive, on a disk or in a bucket that they share"),
                problems);
    }

    /** Returns what the leader of a database cannot see itself. The findings name no server and no other database. */
    List<Finding> findings(String askedId) {
        List<Finding> findings = new ArrayList<>();
        if (!isShared()) {
            findings.add(new Finding(
                    Cause.NO_ARCHIVE,
                    "The servers of this cluster do not share one archive, so it lacks the writes of some leaders."
                            + " The command status names them."));
        }
        List<String> causes = databases.stream()
                .filter(database -> !database.id().equals(askedId))
                .flatMap(database -> texts(database, CAUSE))
                .toList();
        for (Cause cause : Cause.values()) {
            int count = Collections.frequency(causes, cause.name());
            if (count > 0) {
                findings.add(new Finding(
                        cause,
                        "Other databases of this cluster whose archive has this fault: " + count
                                + ". The command status names them."));
            }
        }
        return findings;
    }

    /** Returns whether all servers that have responded have the same archive, or none. */
    private boolean isShared() {
        List<String> identities = texts(databases.getFirst(), IDENTITY).toList();
        return identities.isEmpty()
                || (identities.size() == reporting().count()
                        && identities.stream()
                                        .filter(identity -> !identity.isEmpty())
                                        .distinct()
                                        .count()
                                <= 1);
    }

    private Stream<ClusterReport.Response> reporting() {
        return responses.stream()
                .filter(response ->
                        response.replicas().indexOf(databases.getFirst().topic()) >= 0);
    }

    private Stream<String> texts(Create database, String field) {
        return responses.stream()
                .flatMap(response -> response.field(database, field) instanceof Value.Text(String text)
                        ? Stream.of(text)
                        : Stream.empty());
    }
}
