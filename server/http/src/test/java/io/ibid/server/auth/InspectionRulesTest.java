package io.ibid.server.auth;

import static io.ibid.server.auth.Workplace.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.auth.Workplace.UserApp;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the permissions, schema and setup of examples/inspections with real devices. */
@Tag("slow")
final class InspectionRulesTest {
    private static final Path EXAMPLE = Path.of("../../examples/inspections");
    private static final GuidePage README = new GuidePage(EXAMPLE.resolve("README.md"));
    private static final String JOBS = "SELECT title FROM jobs ORDER BY title";
    private static final String NOTE_ON_EACH_JOB =
            "INSERT INTO notes SELECT {'job': j._id, 'id': 'n'} AS _id, 'bob' AS author, j.title AS text FROM jobs j";
    private static final String NOTES = "SELECT text FROM notes ORDER BY text";

    private Workplace workplace;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        workplace = new Workplace(folder, Files.readString(EXAMPLE.resolve("permissions.json")));
        String schema = Json.write(Value.of(Files.readString(EXAMPLE.resolve("schema.dql"))));
        workplace.run("ALTER SYSTEM SET schema = " + schema);
        workplace.run(Files.readString(EXAMPLE.resolve("setup.dql")));
    }

    @AfterEach
    void stop() {
        workplace.close();
    }

    @Test
    void a_dismissal_ends_all_access_also_of_a_user_who_works_for_another_company() {
        hire("zenith", "bob");
        assign("acme", "by name", "bob");
        assign("acme", "by team", "acme/north");
        assign("acme", "former", "bob");
        assign("acme", "guest", "sam");
        share("acme", "guest", "bob");
        assign("zenith", "other", "bob");
        UserApp bob = workplace.appOf("bob");
        bob.await(JOBS, "by name", "by team", "former", "guest", "other");
        bob.goOffline();
        bob.write(NOTE_ON_EACH_JOB + " WHERE j.title != 'guest'");

        reassign("former");
        workplace.run(README.block("DELETE FROM staff"));
        bob.goOnline();

        bob.await(JOBS, "other");
        bob.await(REFUSED, "notes", "notes", "notes");
        Wait.until(() -> workplace.run(NOTES), List.of("other")::equals);
        bob.await("SELECT may_write('inbox', {'job': {'company': 'acme'}}) AS may", "false");
    }

    @Test
    void offline_work_arrives_for_a_week_after_a_job_has_left_its_inspector() {
        List.of("finished", "former", "old").forEach(job -> assign("acme", job, "bob"));
        assign("acme", "team", "acme/north");
        UserApp bob = workplace.appOf("bob");
        bob.await(JOBS, "finished", "former", "old", "team");
        bob.goOffline();
        bob.write(NOTE_ON_EACH_JOB);

        workplace.run("UPDATE jobs SET finished = clock() WHERE title = 'finished'");
        workplace.run("UPDATE jobs SET finished = clock() - 2 * 604800000 WHERE title = 'old'");
        reassign("former");
        workplace.run(README.block("UPDATE staff"));
        bob.goOnline();

        bob.await(JOBS);
        Wait.until(() -> workplace.run(NOTES), List.of("finished", "former", "team")::equals);
        bob.await("SELECT fields.text FROM system:undelivered", "old");
    }

    @Test
    void companies_teams_users_and_guests_stay_apart() {
        hire("acme", "acme/north");
        assign("zenith", "foreign team", "acme/north");
        assign("zenith", "foreign name", "bob");
        share("zenith", "foreign name", "bob");
        assign("acme", "north", "acme/north");
        assign("acme", "west", "acme/west");
        assign("acme", "for a guest", "kim");
        share("acme", "west", "kim");

        workplace.appOf("bob").await(JOBS, "north");
        workplace.appOf("acme/north").await(JOBS, "west");
        UserApp kim = workplace.appOf("kim");
        kim.await(JOBS, "west");
        kim.assertForbidden(NOTE_ON_EACH_JOB, Map.of());
        kim.assertForbidden(NOTE_ON_EACH_JOB.replace("notes", "inbox"), Map.of());
    }

    @Test
    @Tag("long")
    void more_jobs_than_a_credential_holds_displace_no_job_and_no_note() {
        assign("acme", "oldest", "bob");
        UserApp bob = workplace.appOf("bob");
        bob.await(JOBS, "oldest");
        bob.goOffline();
        bob.write(NOTE_ON_EACH_JOB);
        IntStream.range(0, 600).forEach(number -> assign("acme", "%036d".formatted(number), "acme/north"));
        bob.goOnline();

        bob.await("SELECT COUNT(*) AS n FROM jobs", "601");
        bob.deliver(NOTE_ON_EACH_JOB + " WHERE j.title != 'oldest'");
        assertThat(workplace.run(NOTES)).hasSize(601);
    }

    private void hire(String company, String user) {
        workplace.run(
                "INSERT INTO staff DOCUMENTS ({'_id': {'company': '%1$s', 'team': '%1$s/west', 'user': '%2$s'}, 'role': 'inspector'})"
                        .formatted(company, user));
    }

    private void assign(String company, String job, String assignee) {
        workplace.run(
                "INSERT INTO jobs DOCUMENTS ({'_id': {'company': '%1$s', 'id': '%2$s'}, 'title': '%2$s', 'assignee': '%3$s'})"
                        .formatted(company, job, assignee));
    }

    private void reassign(String job) {
        workplace.run("UPDATE jobs SET previous = assignee, reassigned = clock(), assignee = 'sam' WHERE title = '%s'"
                .formatted(job));
    }

    private void share(String company, String job, String guest) {
        workplace.run("INSERT INTO shares DOCUMENTS ({'_id': {'job': {'company': '%s', 'id': '%s'}, 'guest': '%s'}})"
                .formatted(company, job, guest));
    }
}
