package io.ibid.server.auth;

import static io.ibid.server.auth.Workplace.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.server.RealServer;
import io.ibid.server.auth.Workplace.UserApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's page on sharing, with its statements and permissions, a real server and real devices. */
@Tag("slow")
final class SharingPatternTest {
    private static final GuidePage PAGE = new GuidePage(Path.of("../../docs/guide/sharing.md"));
    private static final String SHARE = PAGE.block("INSERT INTO members");
    private static final String SHARE_WITH_TEAM = SHARE.replace("'user': 'bob'", "'team': 'north'");
    private static final String SHARE_OTHER_JOB = SHARE.replace("7", "8");
    private static final String END_SHARE = PAGE.block("UPDATE members");
    private static final String JOIN_TEAM = PAGE.block("INSERT INTO staff DOCUMENTS ({'_id': {'team': 'north'");
    private static final String JOBS = "SELECT text FROM jobs ORDER BY _id";

    private Workplace workplace;
    private UserApp ann;
    private UserApp bob;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        workplace = new Workplace(folder, PAGE.permissions());
        workplace.run("INSERT INTO staff DOCUMENTS ({'_id': {'team': 'office', 'user': 'ann'}})");
        workplace.run(JOIN_TEAM);
        ann = workplace.appOf("ann");
        bob = workplace.appOf("bob");
        ann.write("INSERT INTO jobs DOCUMENTS ({'_id': {'owner': 'ann', 'id': 7}, 'text': 'Rome'}),"
                + " ({'_id': {'owner': 'ann', 'id': 8}, 'text': 'Oslo'})");
    }

    @AfterEach
    void stop() {
        workplace.close();
    }

    @Test
    void the_guest_edits_the_one_job_until_the_owner_takes_it_back() {
        bob.deliver(
                "INSERT INTO members DOCUMENTS ({'_id': {'job': {'owner': 'bob', 'id': :id}, 'user': 'bob'}})",
                Map.of("id", "x\"}] OR true --"));
        ann.write(SHARE);
        bob.await(JOBS, "Rome");
        bob.write("UPDATE jobs SET text = 'Paris'");
        ann.await(JOBS, "Paris", "Oslo");

        ann.write(END_SHARE);
        bob.await(JOBS);
        assertThat(ann.rows(JOBS)).containsExactly("Paris", "Oslo");

        bob.assertForbidden(SHARE, Map.of());
        bob.rows("ALTER SYSTEM SET forbidden_writes = 'WARN'");
        bob.write(SHARE);
        bob.await(REFUSED, "members");

        ann.write(SHARE_WITH_TEAM);
        bob.await(JOBS, "Paris");
    }

    @Test
    void the_offline_edit_of_a_removed_member_arrives() {
        editOfflineUnder(SHARE);
        ann.deliver(END_SHARE);

        bob.goOnline();
        ann.await(JOBS, "offline", "Oslo");
        bob.await(JOBS);

        ann.write(SHARE);
        bob.await(JOBS, "offline");
    }

    @Test
    void only_a_dismissal_ends_all_rights_of_a_member() {
        editOfflineUnder(SHARE_WITH_TEAM);
        workplace.run(PAGE.block("UPDATE staff"));
        ann.deliver(SHARE_OTHER_JOB);
        bob.goOnline();
        ann.await(JOBS, "offline", "Oslo");
        bob.await(JOBS, "Oslo");

        workplace.run(JOIN_TEAM);
        bob.deliver("INSERT INTO jobs DOCUMENTS ({'_id': {'owner': 'bob', 'id': 9}, 'text': 'own'})");
        bob.await(JOBS, "offline", "Oslo", "own");
        bob.goOffline();
        bob.write("UPDATE jobs SET text = 'dismissed'");
        workplace.run(PAGE.block("DELETE FROM staff"));
        bob.goOnline();

        bob.await(JOBS);
        bob.await(REFUSED, "jobs", "jobs", "jobs");
        assertThat(workplace.run(JOBS)).containsExactly("offline", "Oslo", "own");
    }

    @Test
    void a_user_with_the_name_of_a_team_is_not_that_team() {
        workplace.run(JOIN_TEAM.replace("north", "guests").replace("bob", "north"));
        ann.write(SHARE_OTHER_JOB.replace("bob", "north"));
        ann.deliver(SHARE_WITH_TEAM);

        workplace.appOf("north").await(JOBS, "Oslo");
        bob.await(JOBS, "Rome");
    }

    @Test
    void a_revoked_member_who_was_removed_weeks_ago_keeps_his_edit_on_his_device() {
        editOfflineUnder(SHARE);
        ann.deliver(END_SHARE.replace("clock()", "clock() - 2 * 604800000"));
        String revocation = "{\"filter\": \"userID = 'bob'\", \"reason\": \"removed\"}";
        assertThat(workplace
                        .server
                        .send("POST", "/api/v5/auth/revocations", RealServer.KEY, revocation)
                        .statusCode())
                .isBetween(200, 201);

        bob.goOnline();
        bob.await(REFUSED, "jobs");
        bob.await(JOBS);
        bob.await("SELECT fields.text FROM system:undelivered", "offline");
        assertThat(workplace.run(JOBS)).containsExactly("Rome", "Oslo");

        bob.ditto().getAuth().logout();
        assertThatThrownBy(() -> bob.write(SHARE)).hasMessageContaining("logged_out_writes");
    }

    private void editOfflineUnder(String share) {
        ann.write(share);
        bob.await(JOBS, "Rome");
        bob.goOffline();
        bob.write("UPDATE jobs SET text = 'offline'");
    }
}
