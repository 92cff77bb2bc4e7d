package io.ibid.cli.service;

import static io.ibid.cli.service.ServerWithLogins.documents;
import static io.ibid.cli.service.ServerWithLogins.logIn;
import static io.ibid.cli.service.ServerWithLogins.tryToLogIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.SignedJWT;
import io.ibid.Ditto;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices log in through a real Keycloak, at a server that follows the guide's recipe. */
@Tag("long")
final class KeycloakTest {
    private static Keycloak keycloak;

    private ServerWithLogins server;
    private Ditto device;

    @BeforeAll
    static void startKeycloak(@TempDir Path folder) throws Exception {
        keycloak = new Keycloak(folder);
        keycloak.awaitStart();
    }

    @AfterAll
    static void stopKeycloak() {
        if (keycloak != null) {
            keycloak.close();
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        List<String> options = Recipe.options("Keycloak", folder);
        options.replaceAll(option -> option.replace("https://sso.example.com/realms/chain", keycloak.issuer()));
        server = new ServerWithLogins(folder, options);
        device = server.device("device");
    }

    @AfterEach
    void stop() {
        device.close();
        server.close();
    }

    private void assertGets(String token, String... names) {
        logIn(device, token);
        Wait.until(() -> documents(device), List.of(names)::equals);
    }

    @Test
    void the_guide_names_the_version_that_is_run() throws Exception {
        assertThat(Files.readString(Path.of("../docs/guide/comparison.md"))).contains("Keycloak " + Keycloak.VERSION);
    }

    @Test
    void groups_decide_which_orders_a_device_reads_and_writes() throws Exception {
        String ann = keycloak.addUser("ann");
        keycloak.setMembership(ann, "north", true);
        assertGets(keycloak.accessToken("ann"), "tea", "north");
        assertThat(device.getAuth().getStatus().userId()).isEqualTo(ann);
        device.store
                .execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north'}, 'name': 'own'})")
                .close();

        String max = keycloak.addUser("max");
        keycloak.setMembership(max, "north", true);
        keycloak.setMembership(max, "south", true);
        try (Ditto manager = server.device("manager")) {
            logIn(manager, keycloak.accessToken("max"));
            Wait.until(() -> documents(manager), List.of("tea", "north", "own", "south")::equals);
        }
        assertThat(documents(device)).containsExactly("tea", "north", "own");
    }

    @Test
    void a_user_who_leaves_the_last_group_keeps_only_the_products() throws Exception {
        String sam = keycloak.addUser("sam");
        keycloak.setMembership(sam, "south", true);
        assertGets(keycloak.accessToken("sam"), "tea", "south");

        keycloak.setMembership(sam, "south", false);
        String token = keycloak.accessToken("sam");
        assertThat(SignedJWT.parse(token).getJWTClaimsSet().getClaims()).doesNotContainKey("groups");
        assertGets(token, "tea");
        server.execute("UPDATE orders SET name = 'changed' WHERE true");
        server.execute("UPDATE products SET name = 'green tea' WHERE true");
        Wait.until(() -> documents(device), List.of("green tea")::equals);
    }

    @Test
    void logins_follow_a_rotation_of_the_keys() throws Exception {
        keycloak.setMembership(keycloak.addUser("eve"), "north", true);
        String old = keycloak.accessToken("eve");
        assertGets(old, "tea", "north");

        keycloak.replaceKey("rsa-generated", "RS256");
        String rotated = keycloak.accessToken("eve");
        assertThat(SignedJWT.parse(rotated).getHeader().getKeyID())
                .isNotEqualTo(SignedJWT.parse(old).getHeader().getKeyID());
        logIn(device, rotated);
        assertThat(tryToLogIn(device, old).exception()).hasMessageContaining("not signed with a key of the issuer");

        keycloak.replaceKey("eddsa-generated", "EdDSA");
        String edwards = keycloak.accessToken("eve");
        assertThat(SignedJWT.parse(edwards).getHeader().getAlgorithm()).isEqualTo(JWSAlgorithm.EdDSA);
        server.execute("UPDATE products SET name = 'green tea' WHERE true");
        assertGets(edwards, "green tea", "north");
    }
}
