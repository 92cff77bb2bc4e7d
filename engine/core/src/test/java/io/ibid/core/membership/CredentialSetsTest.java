package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.SetMembers;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A newcomer displaces no older membership. */
@Tag("slow")
final class CredentialSetsTest {
    private static final PermissionsTemplate COMPANY = template(
            "_id IN {{b}} OR _id IN {{c}} OR ".repeat(10) + "_id IN {{a}}",
            "SELECT job FROM staff WHERE who = :user",
            "SELECT job FROM members WHERE (who = :user OR who IN :a) AND n >= 0",
            "FLAT SELECT job FROM members WHERE who = 'guests'");

    private static final Value OLD_JOB = jobs("x", 1).getFirst();
    private static final String UPSERT =
            "INSERT INTO members DOCUMENTS ({'_id': 1, 'who': 'ann', 'job': %s, 'n': 0}) ON ID CONFLICT DO UPDATE"
                    .formatted(Json.write(OLD_JOB).replace('"', '\''));

    private final WatchedStore store = new WatchedStore();
    private final Membership ann = store.login(COMPANY, "ann");

    @AfterEach
    void close() {
        store.close();
    }

    private static List<Value> jobs(String prefix, int count) {
        return IntStream.range(0, count)
                .<Value>mapToObj(i -> Value.of(prefix + "%099d".formatted(i)))
                .toList();
    }

    private SetMembers held(Membership login) {
        FilledSets sets = store.sets(login);
        assertThat(sets.permissions()).isEqualTo(COMPANY.filledWith(sets.credentialMembers()));
        return sets.credentialMembers();
    }

    private SetMembers flood() {
        store.share("red", jobs("a", 80));
        store.share("ann", jobs("z", 3));
        store.share("guests", List.of(new Value.Array(jobs("y", 3))));
        store.share("ann", jobs("m", 80));
        SetMembers held = held(ann);
        assertThat(held.of("b").values()).containsAll(jobs("z", 3)).hasSizeBetween(50, 70);
        assertThat(held.of("c").size()).isEqualTo(3);
        return held;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE members SET who = 'ann' WHERE who = 'red'",
                "UPDATE members SET who = 'guests' WHERE who = 'red'",
                "UPDATE members SET note = 'edited', n = 7 WHERE job LIKE 'z%'",
                "INSERT INTO staff DOCUMENTS ({'who': 'ann', 'job': 'red'})"
            })
    void the_records_show_who_is_older(String change) {
        SetMembers before = flood();
        store.execute(change);
        assertThat(before.minus(held(ann))).isEqualTo(SetMembers.EMPTY);
        assertThat(held(store.login(COMPANY, "ann"))).isEqualTo(held(ann));
    }

    private SetMembers upsertAroundFlood() {
        store.trackMembers();
        store.execute(UPSERT);
        SetMembers held = flood();
        assertThat(held.of("b").values()).contains(OLD_JOB);
        assertThat(hasFirstArrivals()).isFalse();
        store.execute(UPSERT);
        assertThat(hasFirstArrivals()).isTrue();
        return held;
    }

    private boolean hasFirstArrivals() {
        Image image = store.store.written().image();
        return image.snapshot().get(Keys.firstArrivals(image.collection("members"), DocumentId.of(Value.of(1))))
                != null;
    }

    /** A login that inherits nothing has only the store, as after a failover. */
    @Test
    void a_share_that_is_written_again_keeps_its_age_in_the_store() {
        SetMembers before = upsertAroundFlood();
        assertThat(held(store.login(COMPANY, "ann"))).isEqualTo(before);
        store.executeOnOtherDevice(UPSERT);
        store.execute("UPDATE members SET n = 7 WHERE _id = 1");
        store.execute("UPDATE members SET who = who, job = job WHERE job LIKE 'z%' OR who = 'guests'");
        assertThat(held(store.login(COMPANY, "ann"))).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE FROM members, false",
        "EVICT FROM members, false",
        "UPDATE members SET who = 0, true",
        "UPDATE members UNSET job, true"
    })
    void a_share_that_returns_is_a_newcomer(String removal, boolean keepsDocument) {
        upsertAroundFlood();
        store.execute(removal + " WHERE _id = 1");
        assertThat(hasFirstArrivals()).isEqualTo(keepsDocument);
        store.execute(UPSERT);
        assertThat(held(store.login(COMPANY, "ann")).of("b").values()).doesNotContain(OLD_JOB);
    }

    @Test
    void a_login_remembers_what_the_records_no_longer_show() {
        store.execute("INSERT INTO members DOCUMENTS ({'who': 'ann', 'job': 'reopened', 'n': -1})");
        SetMembers before = flood();
        store.execute("UPDATE members SET who = who, job = job WHERE job LIKE 'z%' OR who = 'guests'");
        store.execute("UPDATE members SET n = 0 WHERE n < 0");
        assertThat(held(ann)).isEqualTo(before);
        store.execute("DELETE FROM members WHERE who = 'red'");
        store.purge();
        assertThat(held(ann)).isEqualTo(before);
    }

    @Test
    void a_share_that_has_reopened_before_a_flood_stays_for_a_login_that_has_seen_neither() {
        store.execute(UPSERT);
        store.execute("UPDATE members SET n = -1");
        assertThat(held(ann)).isEqualTo(SetMembers.EMPTY);

        store.execute("UPDATE members SET n = 0");
        store.share("ann", jobs("m", 80));

        assertThat(held(ann).of("b").values()).contains(OLD_JOB);
        assertThat(held(ann)).isEqualTo(held(store.login(COMPANY, "ann")));
    }

    @Test
    void a_flood_does_not_lock_out_later_values() {
        SetMembers before = flood();
        store.execute("INSERT INTO staff DOCUMENTS ({'who': 'ann', 'job': '%036d'})".formatted(1));
        assertThat(held(ann).of("a").size()).isOne();
        store.execute("DELETE FROM members WHERE job LIKE 'z%'");
        assertThat(held(ann).minus(before).of("b").size()).isEqualTo(3);
    }

    @Test
    void the_limit_of_the_server_keeps_the_oldest_too() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.SET_VALUES, 3).install()) {
            store.share("ann", jobs("z", 3));
            assertThat(store.sets(ann).forLogin(0).limited()).isEmpty();
            store.share("ann", jobs("a", 1));
            assertThat(store.sets(ann).forLogin(0).limited()).containsExactly("b");
            assertThat(held(ann).of("b")).isEqualTo(MerkleSet.of(jobs("z", 3)));
            store.execute("DELETE FROM members WHERE n = 2");
            assertThat(held(ann).of("b").values()).containsAll(jobs("a", 1));
            assertThat(store.sets(ann).forLogin(0).limited()).isEmpty();
        }
    }
}
