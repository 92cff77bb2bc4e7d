package io.ibid.cli.service;

import static io.ibid.cli.service.ServerWithLogins.documents;
import static io.ibid.cli.service.ServerWithLogins.logIn;
import static io.ibid.cli.service.ServerWithLogins.tryToLogIn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guide's recipes with mock tokens of each provider's shape. The keys come from loopback, so no provider is
 * contacted.
 */
@Tag("slow")
final class ProviderRecipesTest {
    private static RSAKey key;
    private static HttpServer keys;

    @TempDir
    Path folder;

    private ServerWithLogins server;
    private Ditto device;

    @BeforeAll
    static void publishKeys() throws Exception {
        key = new RSAKeyGenerator(2048).keyID("only").generate();
        keys = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        keys.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(new JWKSet(key).toString().getBytes(UTF_8));
            }
        });
        keys.start();
    }

    @AfterAll
    static void stopKeys() {
        keys.stop(0);
    }

    private void follow(String heading) throws IOException {
        List<String> options = Recipe.options(heading, folder);
        options.add("--oidc-discovery=sso=http://127.0.0.1:" + keys.getAddress().getPort());
        server = new ServerWithLogins(folder, options);
        device = server.device("device");
    }

    @AfterEach
    void stop() {
        device.close();
        server.close();
    }

    /** @param claims JSON fields with single quotes */
    private static String token(String claims) throws Exception {
        long now = Instant.now().getEpochSecond();
        String json =
                "{'iat':%d,'exp':%d,%s}".formatted(now, now + 3600, claims).replace('\'', '"');
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), JWTClaimsSet.parse(json));
        jwt.sign(new RSASSASigner(key));
        return jwt.serialize();
    }

    private void assertGets(String claims, String... names) throws Exception {
        logIn(device, token(claims));
        assertThat(device.getAuth().getStatus().userId()).isEqualTo("ann");
        Wait.until(() -> documents(device), List.of(names)::equals);
    }

    private void assertRejected(String claims, String cause) throws Exception {
        assertThat(tryToLogIn(device, token(claims)).exception()).hasMessageContaining(cause);
    }

    @Test
    void keycloak() throws Exception {
        follow("Keycloak");
        String ann = "'iss':'https://sso.example.com/realms/chain','sub':'ann','azp':'till','typ':'Bearer',";
        assertRejected(ann + "'aud':'account'", "its aud is \"account\"");
        assertGets(ann + "'aud':['ibid','account'],'groups':['north']", "tea", "north");
        assertGets(ann + "'aud':['ibid','account']", "tea");
    }

    @Test
    void auth0() throws Exception {
        follow("Auth0");
        String ann = "'iss':'https://TENANT.eu.auth0.com/','sub':'ann','azp':'till','scope':'openid',"
                + "'aud':['https://sync.example.com','https://TENANT.eu.auth0.com/userinfo']";
        assertGets(ann + ",'https://example.com/shops':['north','south']", "tea", "north", "south");
        assertGets(ann, "tea");
    }

    @Test
    void entra() throws Exception {
        follow("Microsoft Entra ID");
        String ann = "'sub':'pairwise','oid':'ann','tid':'TENANT-ID','aud':'API-CLIENT-ID','scp':'sync',";
        String version2 = "'iss':'https://login.microsoftonline.com/TENANT-ID/v2.0','ver':'2.0'";
        assertRejected(ann + "'iss':'https://sts.windows.net/TENANT-ID/','ver':'1.0'", "sts.windows.net");
        assertGets(ann + version2 + ",'roles':['north']", "tea", "north");
        assertGets(ann + version2, "tea");
    }

    @Test
    void cognito() throws Exception {
        follow("Amazon Cognito");
        String ann = "'iss':'https://cognito-idp.eu-west-1.amazonaws.com/POOL-ID','sub':'ann',";
        assertRejected(ann + "'token_use':'access','client_id':'other'", "another audience");
        assertRejected(ann + "'token_use':'id','aud':'TILL-CLIENT-ID'", "its client_id is missing");
        assertGets(
                ann + "'token_use':'access','client_id':'TILL-CLIENT-ID','cognito:groups':['north']", "tea", "north");
        assertGets(ann + "'token_use':'access','client_id':'OFFICE-CLIENT-ID'", "tea");
    }

    @Test
    void google() throws Exception {
        follow("Google");
        String desktop = "'iss':'https://accounts.google.com','sub':'ann','aud':'DESKTOP.apps.googleusercontent.com'";
        String web = "'iss':'accounts.google.com','sub':'ann','aud':'WEB.apps.googleusercontent.com'";
        assertRejected(desktop, "no claim \"hd\"");
        assertGets(web + ",'hd':'example.com'", "tea", "north");
        assertGets(desktop + ",'hd':'example.org'");
    }
}
