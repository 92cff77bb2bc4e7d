package io.ibid.peer.transport.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.peer.platform.Headroom;
import io.ibid.peer.runtime.folder.LoginFile;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.peer.transport.MockIdentityService;
import io.ibid.peer.transport.TestKeys;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.KeptLogins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.testkit.LogLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A login of an hour under a clock that is wrong by days or decades, and is then corrected. */
class KeptLoginsTest {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final String SERVER = "http://server";

    private static final SystemClock CLOCK = new SystemClock();

    private final List<Runnable> retries = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void createFolderOfAuthority() throws IOException {
        Files.createDirectory(directory.resolve("ditto_auth"));
    }

    private ServerLogin login(long issuedAtMs, ServerLogin.Lifetime lifetime) {
        PeerCredential credential = CertificateAuthority.open(directory, "shop", DataCipher.NONE)
                .issue(
                        PeerKey.of(TestKeys.point(TestKeys.device())),
                        MockIdentityService.grant(Permissions.ALL, issuedAtMs));
        return new ServerLogin("jwt", "anna", null, credential, true, "", lifetime, null, null);
    }

    private KeptLogins open() {
        Offload inline = (work, done) -> {
            try {
                work.run();
            } catch (RuntimeException failure) {
                done.accept(failure);
                return;
            }
            done.accept(null);
        };
        Timers timers = (delayMs, task) -> {
            retries.add(task);
            return () -> retries.remove(task);
        };
        LoginFile file = new LoginFile(directory.resolve("logins"), DataCipher.NONE);
        return new KeptLogins(file, PeerCredential::read, inline, CLOCK, timers);
    }

    /** The second process also rewrites the file, as a login at another server does. */
    private ServerLogin afterRestarts(ServerLogin login) {
        open().put(SERVER, login);
        open().put("http://other", login);
        return Objects.requireNonNull(open().all().get(SERVER));
    }

    /** The test cannot set the machine's clock, so it shifts the true time instead. */
    @ParameterizedTest
    @ValueSource(longs = {2, 20_000, -2, -20_000})
    void a_device_that_starts_with_a_wrong_date_is_logged_in_after_the_correction(long daysBehind) {
        long trueMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(daysBehind);
        ServerLogin kept =
                afterRestarts(login(trueMs, ServerLogin.Lifetime.restored(CLOCK, HOUR_MS, trueMs + HOUR_MS)));

        assertThat(kept.left().toMillis()).isLessThanOrEqualTo(HOUR_MS);
        assertThat(kept.leftMs(trueMs + HOUR_MS / 2)).isEqualTo(HOUR_MS / 2);
        assertThat(kept.leftMs(trueMs + HOUR_MS)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 20_000, -2, -20_000})
    void a_login_made_under_a_wrong_date_survives_the_correction(long daysBehind) {
        long trueMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(daysBehind);
        ServerLogin login = login(trueMs, ServerLogin.Lifetime.of(CLOCK, HOUR_MS, HOUR_MS));

        for (ServerLogin same : new ServerLogin[] {login, afterRestarts(login)}) {
            assertThat(same.isHalfOver()).isFalse();
            assertThat(same.leftMs(trueMs + HOUR_MS / 2)).isBetween(HOUR_MS / 2, HOUR_MS);
        }
    }

    /** A folder in the place of the temporary file fails every write, as a full disk does. */
    @Test
    @Tag("slow")
    void a_login_change_survives_a_failed_write_of_the_file() throws Exception {
        ServerLogin login = login(System.currentTimeMillis(), ServerLogin.Lifetime.of(CLOCK, HOUR_MS, HOUR_MS));
        KeptLogins logins = open();
        logins.put(SERVER, login);
        Path obstacle = Files.createDirectories(directory.resolve("logins.new/obstacle"));
        logins.remove(SERVER, Departure.LOGOUT);
        assertThat(open().all().get(SERVER)).isNull();

        logins.put(SERVER, login);
        Files.delete(obstacle);
        assertThat(open().all()).isEmpty();
        retries.removeFirst().run();
        assertThat(open().all()).containsKey(SERVER);
        assertThat(retries).isEmpty();
    }

    @Test
    @Tag("slow")
    void a_full_heap_does_not_end_the_retries() throws IOException {
        Headroom.install();
        Path obstacle = Files.createDirectories(directory.resolve("logins.new/obstacle"));
        try (LogLines log = new LogLines(KeptLogins.class.getName()).withFullHeapAt("will be retried")) {
            open().put(SERVER, login(System.currentTimeMillis(), ServerLogin.Lifetime.of(CLOCK, HOUR_MS, HOUR_MS)));
            assertThat(log.lines()).hasSize(2);
        }
        Files.delete(obstacle);
        retries.removeFirst().run();
        assertThat(open().all()).containsKey(SERVER);
    }

    @Test
    void a_restart_does_not_bring_back_the_former_user_when_the_next_login_cannot_be_saved() throws IOException {
        ServerLogin ofAnna = login(System.currentTimeMillis(), ServerLogin.Lifetime.of(CLOCK, HOUR_MS, HOUR_MS));
        KeptLogins logins = open();
        logins.put(SERVER, ofAnna);
        Files.createDirectories(directory.resolve("logins.new/obstacle"));

        logins.put(SERVER, ofAnna);
        assertThat(open().all().get(SERVER)).isNotNull();

        logins.put(SERVER, new ServerLogin("jwt", "ben", null, null, true, "", ofAnna.lifetime(), null, null));
        assertThat(open().all().get(SERVER)).isNull();
    }

    @Test
    @Tag("slow")
    void no_clock_brings_back_a_login_that_the_server_has_rejected() {
        long nowMs = System.currentTimeMillis();
        ServerLogin ended =
                login(nowMs, ServerLogin.Lifetime.of(CLOCK, HOUR_MS, HOUR_MS)).rejected();

        for (ServerLogin same : new ServerLogin[] {ended, afterRestarts(ended)}) {
            assertThat(same.leftMs(nowMs + 1)).isZero();
            assertThat(same.leftMs(-1)).isZero();
        }
    }

    /** The fixture is from the overlap of a rotation, and never changes. */
    @Test
    void a_login_of_release_0_3_0_survives_a_round_trip() throws IOException {
        byte[] stored;
        try (InputStream fixture = KeptLoginsTest.class.getResourceAsStream("logins-0.3.0.json")) {
            stored = fixture.readAllBytes();
        }
        Path file = Files.write(directory.resolve("logins"), stored);

        ServerLogin login = Objects.requireNonNull(open().all().get(SERVER));

        assertThat(((PeerCredential) Objects.requireNonNull(login.certified())).discoverySecrets())
                .map(secret -> Base64.getEncoder().encodeToString(secret.getEncoded()))
                .containsExactly(
                        "+j3zAOUVkP+UsCF9AYo5fJ1Nw++OeO/nbfVXoMxmBUo=", "CJ5ceLloQTv2k1OlQOCyq1h1NWtY1AtSMP/72CruWSk=");
        Files.delete(file);
        open().put(SERVER, login);
        assertThat(file).hasBinaryContent(stored);
    }
}
