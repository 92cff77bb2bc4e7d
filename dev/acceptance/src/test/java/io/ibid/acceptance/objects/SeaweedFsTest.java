package io.ibid.acceptance.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIFECYCLE_CHECK_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIST_KEYS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_REWRITE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.archive.ArchiveRestore;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ContinuousArchive;
import io.ibid.cluster.objects.store.S3Bucket;
import io.ibid.cluster.objects.store.S3Credentials;
import io.ibid.cluster.objects.store.S3Store;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The object store on a real S3 server, which checks the signature of each request. */
@Tag("slow")
class SeaweedFsTest {
    private static SeaweedFs s3;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        s3 = SeaweedFs.start(folder);
    }

    @AfterAll
    static void stop() throws IOException {
        if (s3 != null) {
            s3.close();
        }
    }

    @Test
    @Tag("long")
    void anArchiveIsWrittenAndRestored(@TempDir Path folder) throws Exception {
        ArchiveSettings settings =
                new ArchiveSettings(() -> s3.open("archive", SeaweedFs.SECRET_KEY), Duration.ofDays(1));
        DatabaseOptions options = DatabaseOptions.server(folder.resolve("data/shop"), "shop");
        try (ContinuousArchive archive = ContinuousArchive.open(settings, options);
                OpenDatabase database = OpenDatabase.open(options.recordedBy(archive));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).archive(archive))) {
            database.localState().put("test", "setting", Value.TRUE);
            archive.of("shop").flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        }
        ArchiveRestore.run(
                settings.opener().get(),
                folder.resolve("restored"),
                new ArchiveRestore.Request(
                        RestorePoint.NEWEST, null, null, null, Restore.OnDamage.REFUSE, Restore.Amendment.NONE, false));
        try (OpenDatabase restored = OpenDatabase.open(options.in(folder.resolve("restored/shop")))) {
            assertThat(restored.localState().get("test", "setting")).isEqualTo(Value.TRUE);
        }
    }

    @Test
    void objectsAreWrittenReadListedInPagesAndDeleted() {
        Tuning tuning = Tuning.production().with(S3_LIST_KEYS, 2);
        try (Tuning.Scope scope = tuning.install();
                S3Store store = s3.open("pages", SeaweedFs.SECRET_KEY)) {
            List<String> keys = List.of("d/-a_/0", "d/-a_/end", "d/b/c/0", "d/b/c/1", "d/empty");
            keys.forEach(key -> store.put(key, new byte[key.equals("d/empty") ? 0 : 3]));
            store.put("dd/other", new byte[1]);
            assertThat(store.get("d/b/c/1")).hasSize(3);
            assertThat(store.get("d/empty")).isEmpty();
            assertThat(store.get("d/absent")).isNull();

            List<String> listed = new ArrayList<>();
            store.list("d/", key -> {
                listed.add(key);
                store.delete(key);
            });
            store.delete("d/absent");

            assertThat(listed).containsExactlyInAnyOrderElementsOf(keys);
            listed.clear();
            store.list("d/", listed::add);
            assertThat(listed).isEmpty();
            assertThat(store.get("dd/other")).hasSize(1);
            assertThat(tuning.coverage().gaps(S3_LIST_KEYS)).isEmpty();
        }
    }

    @Test
    void aListingAfterAnyStringOmitsNothing() {
        List<String> keys = Stream.of("a", "a-1", "a.0", "a/b", "a0", "x/001-002", "x/003-004", "x/005-009")
                .flatMap(name -> Stream.of("d/" + name + "/0", "d/" + name + "/end"))
                .toList();
        try (Tuning.Scope scope = Tuning.production().with(S3_LIST_KEYS, 7).install();
                S3Store store = s3.open("after", SeaweedFs.SECRET_KEY)) {
            keys.forEach(key -> store.put(key, new byte[1]));
            Set<String> starts = new TreeSet<>(List.of("c", "e", "d/w/1", "d/x/004"));
            keys.forEach(
                    key -> IntStream.rangeClosed(0, key.length()).forEach(end -> starts.add(key.substring(0, end))));
            for (String after : starts) {
                List<String> listed = new ArrayList<>();
                store.forEach("d/", after, entry -> listed.add(entry.key()));
                assertThat(listed)
                        .as("after %s", after)
                        .containsExactlyInAnyOrderElementsOf(keys.stream()
                                .filter(key -> key.compareTo(after) > 0)
                                .toList());
            }
        }
    }

    @Test
    void aBucketWithObjectLockKeepsItsVersionsAndNeedsALifecycleRule() {
        String url = s3.endpoint() + "/locked";
        Client administrator = SeaweedFs.administrator();
        administrator
                .url(url)
                .method(HttpMethod.PUT)
                .header("x-amz-bucket-object-lock-enabled", "true")
                .requestBody("")
                .execute();
        administrator
                .url(url)
                .query("object-lock", "")
                .method(HttpMethod.PUT)
                .requestBody("""
                <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
                <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>
                </ObjectLockConfiguration>""")
                .execute();
        try (Tuning.Scope scope = Tuning.production()
                        .with(S3_REWRITE_MS, 0)
                        .with(S3_LIFECYCLE_CHECK_MS, 1_000)
                        .install();
                S3Store store = new S3Store(
                        S3Bucket.of("s3://locked/archive", SeaweedFs.REGION, s3.endpoint()),
                        S3Credentials.fixed(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY, null))) {
            store.put("d/a", new byte[1]);
            String first = store.list("d/", "", "").entries().getFirst().version();
            store.put("d/a", new byte[] {1});
            assertThat(store.get("d/a")).containsExactly(1);
            assertThat(store.list("d/", "", "").entries())
                    .singleElement()
                    .matches(entry -> entry.bytes() == 1 && !entry.version().equals(first));

            store.delete("d/a");
            assertThat(store.get("d/a")).isNull();
            assertThat(store.list("d/", "", "").entries()).isEmpty();
            assertThat(administrator
                            .url(url)
                            .query("versions", "")
                            .responseAsXml()
                            .childrenWithName("Version"))
                    .hasSize(2);
            Wait.untilAsserted(() -> assertThat(store.advice()).contains("stays there for ever"));

            administrator
                    .url(url)
                    .query("lifecycle", "")
                    .method(HttpMethod.PUT)
                    .requestBody("""
                    <LifecycleConfiguration><Rule><ID>versions</ID><Status>Enabled</Status>
                    <Filter><Prefix>archive/</Prefix></Filter>
                    <NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>
                    <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
                    </Rule></LifecycleConfiguration>""")
                    .execute();
            Wait.untilAsserted(() -> assertThat(store.advice()).isNull());
            store.put("d/b", new byte[1]);
            assertThat(store.advice()).isNull();
        }
    }

    @Test
    @Tag("long") // SeaweedFS delays a large write until it is 15 s old
    void aFileOfSeveralPartsReadsBack() throws IOException {
        byte[] content = new byte[OBJECT_PART_BYTES.intValue() + 1000];
        new Random(1).nextBytes(content);
        try (S3Store store = s3.open("files", SeaweedFs.SECRET_KEY)) {
            SealedFiles files = new SealedFiles(store, ClusterKey.random());
            SealedFiles.Output out = files.create("d/large");
            out.write(content);
            out.finish();

            assertThat(files.list("d/")).containsExactly("d/large");
            assertThat(files.open("d/large").readAllBytes()).isEqualTo(content);
        }
    }

    @Test
    void aWrongSecretOrBucketIsAnErrorAndNotAnEmptyStore() {
        try (S3Store store = s3.open("files", "mistyped")) {
            assertThatThrownBy(() -> store.get("a"))
                    .hasMessageContainingAll("s3://ibid/files/", "403 SignatureDoesNotMatch")
                    .hasMessageNotContaining("mistyped");
        }
        S3Bucket absent = S3Bucket.of("s3://absent", SeaweedFs.REGION, s3.endpoint());
        try (S3Store store =
                new S3Store(absent, S3Credentials.fixed(SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY, null))) {
            assertThatThrownBy(() -> store.list("d/", key -> {})).hasMessageContaining("NoSuchBucket");
        }
    }
}
