package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_THROTTLED_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIFECYCLE_CHECK_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIST_KEYS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_REWRITE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.ObjectStore.Entry;
import io.ibid.cluster.objects.store.SealedFiles.Listed;
import io.ibid.cluster.objects.store.StrictS3.Reply;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What providers demand of a client, and how their buckets can be set up. */
@Tag("slow")
public class S3ProvidersTest {
    private static final String EXPIRY =
            "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>";

    private StrictS3 s3;
    private GuardedStore guarded;
    private ObjectStore store;

    @BeforeEach
    public void start() throws IOException {
        s3 = new StrictS3();
        guarded = new GuardedStore(s3.open());
        store = guarded.client(Long.MAX_VALUE, () -> false);
    }

    @AfterEach
    public void stop() {
        guarded.close();
        s3.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/"})
    void anEndpointWithAPathGetsSignedRequestsWithChecksums(String suffix) {
        try (Tuning.Scope scope = Tuning.production().with(S3_LIST_KEYS, 1).install();
                S3Store direct = s3.open(s3.endpoint() + suffix, S3Credentials.fixed("id", "secret", "token"));
                S3Store wrong = s3.open(s3.endpoint() + suffix, S3Credentials.fixed("id", "mistyped", null))) {
            direct.put("d/a0", new byte[3]);
            direct.put("d/a1", new byte[0]);
            direct.put("d/a2", new byte[1]);
            direct.delete("d/a2");
            List<Entry> listed = new ArrayList<>();
            direct.forEach("d/", "d/a0", listed::add);

            assertThat(listed).containsExactly(new Entry("d/a1", 0, "\"d41d8cd98f00b204e9800998ecf8427e\""));
            assertThat(direct.get("d/a0")).hasSize(3);
            assertThat(direct.advice()).isNull();
            assertThat(s3.errors).isEmpty();
            assertThatThrownBy(() -> wrong.get("d/a0")).hasMessageContaining("SignatureDoesNotMatch");
        }
    }

    @Test
    void writesOfOneKeyAreASecondApartEvenIfConcurrent() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> store.put("a", new byte[1]));
        store.put("a", new byte[1]);
        other.join();

        assertThat(s3.errors).isEmpty();
    }

    @Test
    public void aKeyIsWrittenAgainAfterOthers() {
        for (String key : List.of("a", "b", "c", "d", "e", "a")) {
            store.put(key, new byte[1]);
        }

        assertThat(s3.errors).isEmpty();
    }

    @Test
    public void throttlingIsAnOutageOnlyIfItLasts() {
        List<String> outages = new CopyOnWriteArrayList<>();
        s3.onRequest = () -> {
            outages.add(String.valueOf(guarded.outage()));
            if (outages.size() % 2 == 0) {
                s3.overrides.clear();
            }
        };
        Tuning tuning = Tuning.production().with(S3_REWRITE_MS, 0);
        try (Tuning.Scope scope =
                tuning.with(OBJECT_THROTTLED_MS, Wait.LIMIT_MS).install()) {
            for (Reply reply :
                    List.of(Reply.error(429, ""), Reply.error(503, "SlowDown"), Reply.error(409, "OperationAborted"))) {
                s3.overrides.put("PUT", reply);
                store.put("key" + reply.status(), new byte[1]);
            }
            assertThat(outages).hasSize(6).containsOnly("null");
        }
        try (Tuning.Scope scope = tuning.with(OBJECT_THROTTLED_MS, 0).install()) {
            s3.overrides.put("PUT", Reply.error(503, "SlowDown"));
            store.put("other", new byte[1]);
            assertThat(outages.getLast()).contains("SlowDown");
        }
    }

    @ParameterizedTest
    @CsvSource({"403, AccessDenied", "403, RetentionPolicyNotMet", "409, ObjectLockedByBucketPolicy"})
    void aDeniedDeletionIsNamedAndIsNoOutageEvenWithRenewableCredentials(int status, String code) {
        S3Credentials.Source role = new S3Credentials.Source() {
            @Override
            public S3Credentials get() {
                return new S3Credentials("id", "secret", "token");
            }

            @Override
            public boolean onRejected(S3Credentials rejected) {
                return true;
            }
        };
        s3.overrides.put("DELETE", Reply.error(status, code));
        try (GuardedStore renewing = new GuardedStore(s3.open(s3.endpoint(), role))) {
            assertThatThrownBy(
                            () -> renewing.client(Long.MAX_VALUE, () -> false).delete("a"))
                    .hasMessageContainingAll("cannot delete a", code, "s3:DeleteObject", "lock")
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_BACKEND));
            assertThat(s3.errors).hasSize(1);
            assertThat(renewing.outage()).isNull();
        }
    }

    private void setRule(String rule) {
        s3.overrides.put(
                "lifecycle", Reply.ok("<LifecycleConfiguration><Rule>" + rule + "</Rule></LifecycleConfiguration>"));
    }

    /** Makes a check due, and then waits for its result without starting another. */
    private void awaitAdvice(String part) {
        try (Tuning.Scope scope =
                Tuning.production().with(S3_LIFECYCLE_CHECK_MS, 0).install()) {
            String unused = store.advice();
        }
        Wait.untilAsserted(() ->
                assertThat(Objects.requireNonNullElse(store.advice(), "none")).contains(part));
    }

    @Test
    public void versionsNeedARuleThatExpiresAllNoncurrentOnes() {
        s3.headers.put("x-amz-version-id", "3HL4kqtJ");
        store.put("a", new byte[1]);
        awaitAdvice("allow s3:GetLifecycleConfiguration");
        s3.overrides.put("lifecycle", Reply.error(404, "NoSuchLifecycleConfiguration"));
        awaitAdvice("for ever");

        String enabled = "<Status>Enabled</Status>";
        List<String> sufficient =
                List.of("", "<Filter/>", "<Prefix>ib</Prefix>", "<Filter><Prefix>ibid/</Prefix></Filter>");
        List<String> insufficient = List.of(
                "<Status>Disabled</Status>" + EXPIRY,
                enabled + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>",
                enabled
                        + EXPIRY.replace(
                                "</NoncurrentDays>",
                                "</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions>"),
                enabled + EXPIRY + "<Prefix>other/</Prefix>",
                enabled + EXPIRY + "<Filter><Prefix>ibid/bases/</Prefix></Filter>",
                enabled + EXPIRY + "<Filter><ObjectSizeGreaterThan>9</ObjectSizeGreaterThan></Filter>",
                enabled + EXPIRY + "<Filter><And><Prefix/><Tag><Key>a</Key><Value>b</Value></Tag></And></Filter>");
        for (int i = 0; i < insufficient.size(); i++) {
            setRule(enabled + EXPIRY + sufficient.get(i % sufficient.size()));
            awaitAdvice("none");
            setRule(insufficient.get(i));
            awaitAdvice("for ever");
        }

        s3.overrides.put("versioning", Reply.ok("<VersioningConfiguration/>"));
        awaitAdvice("none");
        assertThat(guarded.outage()).isNull();
    }

    @Test
    void aDeleteMarkerRevealsVersionsAndAHeaderRevealsExpiry() {
        s3.headers.put("x-amz-expiration", "expiry-date=\"Fri, 23 Dec 2050 00:00:00 GMT\", rule-id=\"all\"");
        store.put("a", new byte[1]);
        assertThat(guarded.advice()).contains("s3://data/ibid/", "expires current objects");
        s3.headers.clear();
        store.put("other/a", new byte[1]);
        assertThat(guarded.advice()).isNotNull();
        store.put("b", new byte[1]);
        assertThat(guarded.advice()).isNull();

        s3.headers.put("x-amz-delete-marker", "true");
        store.delete("a");
        Wait.untilAsserted(() -> assertThat(guarded.advice()).contains("keeps versions"));
    }

    @Test
    void aReadAheadHasThirtyTwoRequestsAtTheServer() throws IOException {
        SealedFiles files = new SealedFiles(store, ClusterKey.random());
        for (int i = 0; i < 32; i++) {
            files.create("d/" + i).finish();
        }
        List<Listed> listed = new ArrayList<>();
        files.forEachListed("d/", "", listed::add);
        Phaser together = new Phaser(32);
        s3.onRequest = together::arriveAndAwaitAdvance;

        try (ReadAhead ahead = new ReadAhead(files, listed.iterator())) {
            for (int i = 0; i < 32; i++) {
                assertThat(ahead.next().readAllBytes()).isEmpty();
            }
        }
        assertThat(together.getPhase()).isOne();
    }
}
