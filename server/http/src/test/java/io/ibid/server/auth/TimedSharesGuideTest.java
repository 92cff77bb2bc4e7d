package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.auth.Workplace.UserApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's page on shares that begin and end at a time. */
@Tag("slow")
final class TimedSharesGuideTest {
    private static final GuidePage PAGE = new GuidePage(Path.of("../../docs/guide/permission-recipes.md"));
    private static final String JOBS = "SELECT _id.id FROM jobs ORDER BY _id";
    private static final long HOUR_MS = 3_600_000;
    private static final long SOON_MS = 3_000;

    private Workplace workplace;
    private UserApp ann;
    private UserApp bob;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        workplace = new Workplace(folder, PAGE.block("onDuty"));
        workplace.run("INSERT INTO staff DOCUMENTS ({'_id': {'user': 'ann'}}), ({'_id': {'user': 'bob'}})");
        ann = workplace.appOf("ann");
        bob = workplace.appOf("bob");
    }

    @AfterEach
    void stop() {
        workplace.close();
    }

    @Test
    void only_the_present_shift_gives_access() {
        long nowMs = System.currentTimeMillis();
        addShift("past", nowMs - 2 * HOUR_MS, nowMs - HOUR_MS);
        addShift("future", nowMs + HOUR_MS, nowMs + 2 * HOUR_MS);
        addShift("present", nowMs - HOUR_MS, nowMs + HOUR_MS);
        bob.await(JOBS, "present");
    }

    @Test
    @Tag("long")
    void shifts_change_over_without_a_write_or_a_login() {
        addShift("present", 0, System.currentTimeMillis() + HOUR_MS);
        bob.await(JOBS, "present");

        long changeMs = System.currentTimeMillis() + SOON_MS;
        ann.write("UPDATE shifts SET ends = :ends WHERE _id.job.id = 'present'", Map.of("ends", changeMs));
        addShift("next", changeMs, changeMs + HOUR_MS);

        bob.await(JOBS, "next");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(changeMs);
        bob.deliver("UPDATE jobs SET text = 'done'");
        bob.assertForbidden("INSERT INTO jobs DOCUMENTS ({'_id': {'owner': 'ann', 'id': 'present'}})", Map.of());
    }

    private void addShift(String job, long beginsMs, long endsMs) {
        ann.write(
                "INSERT INTO jobs DOCUMENTS ({'_id': :job});\n" + PAGE.block("INSERT INTO shifts"),
                Map.of("job", Map.of("owner", "ann", "id", job), "user", "bob", "begins", beginsMs, "ends", endsMs));
    }
}
