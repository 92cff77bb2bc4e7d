package io.ibid.postgres.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.peer.transport.tls.Pem;
import io.ibid.server.http.Fields;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.ssl.DefaultJavaSSLFactory;
import org.postgresql.ssl.NonValidatingFactory;

/**
 * Where a PostgreSQL database is, and how to log in. Only the {@link AddressParameters} reach the driver as
 * properties, since others can load classes and files. Nor does the driver use the server's own password file or
 * client certificate. Immutable.
 */
final class Address {
    private static final String FORM = "postgresql://USER@HOST[:PORT]/DATABASE[?sslmode=MODE]";
    private static final Pattern URL = Pattern.compile("postgres(?:ql)?://(?<user>[^:@/?#]+)(?<password>:.*)?@"
            + "(?<host>[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}])(?::(?<port>[1-9][0-9]{0,4}))?"
            + "/(?<database>[^/?#]+)(?:\\?(?<query>.*))?");
    private static final Pattern LOOPBACK = Pattern.compile("((?i:localhost)|127(\\.\\d{1,3}){3}|\\[::1]):\\d+");
    private static final Pattern TLS_FAILURE = Pattern.compile("SSL error|support SSL");
    private static final int PORT_DEFAULT = 5432;
    private static final int PORT_MAX = 65_535;
    private static final int CONNECT_SECONDS = 10;
    private static final int RESPONSE_SECONDS = 300;

    /** Bounds the work that a server can demand for a login. The driver's own 100,000 would lock hardened roles out. */
    private static final int SCRAM_ITERATIONS_MAX = 10_000_000;

    /** Fixes the text format of values, whatever the defaults of the database and of this JVM are. */
    private static final String SESSION = """
            SET TimeZone = 'UTC'; SET DateStyle = 'ISO, YMD'; SET IntervalStyle = 'postgres';
            SET extra_float_digits = 3; SET bytea_output = 'hex'; SET array_nulls = on; SET jit = off""";

    /**
     * Turns off the timeouts that would end a healthy session, in the versions that have them. A copy, a large push and
     * the decoding of a large commit are one transaction each, and other connections are idle meanwhile.
     */
    private static final String NO_SESSION_TIMEOUTS = """
            SELECT set_config(name, '0', false) FROM pg_settings
            WHERE name IN ('transaction_timeout', 'idle_session_timeout')""";

    private final String url;
    private final String user;
    private final String hostAndPort;
    private final String database;
    private final AddressParameters parameters;
    private final String password;
    private final @Nullable String ca;

    /** Reads {@code postgres}, {@code password} and {@code ca}. No error quotes them. */
    Address(Fields fields) {
        url = fields.text("postgres");
        password = Objects.requireNonNullElse(fields.optionalText("password"), "");
        ca = fields.optionalText("ca");
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw Fields.invalid("\"postgres\" must have the form " + FORM);
        }
        if (parts.group("password") != null) {
            throw Fields.invalid("\"postgres\" is shown to others, so it must not contain the password;"
                    + " pass that as \"password\", or with --password-file");
        }
        int port = parts.group("port") == null ? PORT_DEFAULT : Integer.parseInt(parts.group("port"));
        if (port > PORT_MAX) {
            throw Fields.invalid("the port in \"postgres\" is above " + PORT_MAX);
        }
        user = decode(parts.group("user"));
        hostAndPort = parts.group("host") + ":" + port;
        database = decode(parts.group("database"));
        parameters = new AddressParameters(parts.group("query"), ca != null);
        if (ca != null) {
            requireCertificates(ca);
        }
    }

    static String decode(String part) {
        String decoded;
        try {
            decoded = URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            throw Fields.invalid("a % in \"postgres\" is not followed by two hexadecimal digits");
        }
        // NUL separates the parameters of PostgreSQL's startup message.
        if (decoded.indexOf('\0') >= 0) {
            throw Fields.invalid("\"postgres\" must not contain the character NUL");
        }
        return decoded;
    }

    private static void requireCertificates(String pem) {
        try {
            Pem.certificates(pem);
        } catch (GeneralSecurityException e) {
            throw Fields.invalid("\"ca\" must hold certificates in PEM format");
        }
    }

    /**
     * Returns the form in which a new address is stored. Beyond loopback, it verifies the server unless it has chosen a
     * mode. A stored address without a mode has libpq's default.
     */
    String urlWithSafeDefault() {
        return parameters.choosesTlsMode() || LOOPBACK.matcher(hostAndPort).matches()
                ? url
                : url + (url.contains("?") ? "&" : "?") + "sslmode=verify-full";
    }

    /** Rejects a new address that only seems to be safe. A connector that has stored one continues with it. */
    void requireVerifiable() {
        if (ca == null && parameters.tlsMode().equals("verify-ca")) {
            throw Fields.invalid("sslmode=verify-ca without a CA would accept any public certificate, for any host;"
                    + " use sslmode=verify-full, or name the CA with --postgres-ca");
        }
    }

    String url() {
        return url;
    }

    String user() {
        return user;
    }

    String hostAndPort() {
        return hostAndPort;
    }

    Connection connect(boolean forReplication) throws SQLException {
        Connection connection = StartupZone.connect(() -> logIn(forReplication));
        try {
            Sql.execute(connection, SESSION + "; " + SearchPath.START + "; " + NO_SESSION_TIMEOUTS);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private Connection logIn(boolean forReplication) throws SQLException {
        String jdbcUrl = "jdbc:postgresql://" + hostAndPort + "/" + URLEncoder.encode(database, UTF_8);
        try {
            return Objects.requireNonNull(new Driver().connect(jdbcUrl, properties(forReplication)));
        } catch (SQLException e) {
            // The driver has no SQLSTATE of its own for this failure.
            if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).startsWith("channel binding is required")) {
                throw new SQLException(
                        e.getMessage() + " (channel_binding=require needs TLS with an RSA or ECDSA certificate, and"
                                + " scram-sha-256 in pg_hba.conf; if PostgreSQL has those, a proxy intercepts the connection)",
                        e.getSQLState(),
                        e);
            }
            if (parameters.tlsMode().startsWith("verify")
                    && TLS_FAILURE.matcher(String.valueOf(e.getMessage())).find()) {
                throw new SQLException(
                        e.getMessage()
                                + " (name a private CA with --postgres-ca; in a network that you trust, the address"
                                + " may end with ?sslmode=prefer)",
                        e.getSQLState(),
                        e);
            }
            throw e;
        }
    }

    private Properties properties(boolean forReplication) {
        Properties properties = new Properties();
        PGProperty.USER.set(properties, user);
        PGProperty.PASSWORD.set(properties, password);
        PGProperty.APPLICATION_NAME.set(properties, "ibid");
        PGProperty.ASSUME_MIN_SERVER_VERSION.set(properties, "10");
        PGProperty.CONNECT_TIMEOUT.set(properties, CONNECT_SECONDS);
        PGProperty.SOCKET_TIMEOUT.set(properties, RESPONSE_SECONDS);
        PGProperty.TCP_KEEP_ALIVE.set(properties, true);
        PGProperty.BINARY_TRANSFER.set(properties, false);
        // The driver would still receive these in binary, and spell them in its own way.
        PGProperty.BINARY_TRANSFER_DISABLE.set(properties, "POINT,BOX");
        PGProperty.GSS_ENC_MODE.set(properties, "disable");
        PGProperty.JAAS_LOGIN.set(properties, false);
        PGProperty.SCRAM_MAX_ITERATIONS.set(properties, SCRAM_ITERATIONS_MAX);
        parameters.applyTo(properties);
        if (ca != null) {
            PGProperty.SSL_FACTORY.set(properties, CaSocketFactory.class.getName());
            PGProperty.SSL_FACTORY_ARG.set(properties, ca);
        } else {
            Class<?> factory = parameters.tlsMode().startsWith("verify")
                    ? DefaultJavaSSLFactory.class
                    : NonValidatingFactory.class;
            PGProperty.SSL_FACTORY.set(properties, factory.getName());
        }
        if (forReplication) {
            PGProperty.REPLICATION.set(properties, "database");
            PGProperty.PREFER_QUERY_MODE.set(properties, "simple");
            PGProperty.ALLOW_ENCODING_CHANGES.set(properties, true); // see ChangeStream.open
        }
        return properties;
    }
}
