package io.ibid.spring;

import static io.ibid.spring.IbidProperties.require;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.transports.DittoTransportConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.Resource;

/** Opens the database that the properties describe. */
final class ConfiguredDatabase {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+}");

    private final IbidProperties properties;
    private final DittoAuthenticator.@Nullable ExpirationHandler login;

    /** @param handler the application's bean, if it has one */
    ConfiguredDatabase(
            IbidProperties properties, boolean startsSync, DittoAuthenticator.@Nullable ExpirationHandler handler) {
        require(!properties.database().isEmpty(), "ibid.database is not set; give it the id of the database");
        require(
                handler == null || !properties.login().isSet(),
                "Both ibid.login.token and an ExpirationHandler bean would log in; remove one");
        requireResolved(properties, startsSync);
        this.properties = properties;
        this.login = properties.login().isSet() ? handler(properties.login()) : handler;
        require(
                login != null || !properties.server().isSet() || !startsSync,
                "ibid.server.url needs ibid.login.token, or a DittoAuthenticator.ExpirationHandler bean");
    }

    /** Spring binds the placeholder of an unset variable as text. A test that does not sync needs no login. */
    private static void requireResolved(IbidProperties properties, boolean startsSync) {
        requireResolved("ibid.database", properties.database());
        requireResolved("ibid.directory", properties.directory());
        if (startsSync) {
            requireResolved("ibid.login.token", properties.login().token());
            requireResolved("ibid.login.provider", properties.login().provider());
            properties.subscriptions().forEach(query -> requireResolved("ibid.subscriptions", query));
        }
    }

    private static void requireResolved(String property, String value) {
        Matcher placeholder = PLACEHOLDER.matcher(value);
        if (placeholder.find()) {
            throw new IllegalArgumentException(
                    property + " refers to " + placeholder.group() + "; set that variable or property");
        }
    }

    /** The database logs a failed login, and lists it in its diagnosis. */
    private static DittoAuthenticator.ExpirationHandler handler(IbidProperties.Login login) {
        DittoAuthenticationProvider provider = login.provider().isEmpty()
                ? DittoAuthenticationProvider.development()
                : DittoAuthenticationProvider.custom(login.provider());
        return (ditto, timeLeft) -> Objects.requireNonNull(ditto.auth)
                .login(login.token(), provider)
                .thenRun(() -> {});
    }

    DittoConfig.Builder config() {
        DittoConfig.Builder config = new DittoConfig.Builder(properties.database());
        if (!properties.directory().isEmpty()) {
            config.persistenceDirectory(properties.directory());
        }
        if (properties.server().isSet()) {
            config.serverConnect(properties.server().url())
                    .serverCaFile(properties.server().caFile());
        } else if (!properties.peers().sharedKey().isEmpty()) {
            config.smallPeersOnlyConnect(properties.peers().sharedKey());
        }
        SettingProperties.parse(properties.settings()).forEach(config::systemParameter);
        if (properties.schema() != null) {
            config.systemParameter("schema", text(properties.schema()));
        }
        return config;
    }

    private static String text(Resource schema) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(schema.getContentAsByteArray());
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString().replaceFirst("^\uFEFF", "");
        } catch (CharacterCodingException e) {
            throw new UncheckedIOException("ibid.schema cannot be read from " + schema + "; save it as UTF-8", e);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "ibid.schema cannot be read from " + schema + "; write classpath:NAME or file:PATH", e);
        }
    }

    Ditto open(DittoConfig config) {
        Ditto ditto = DittoFactory.create(config);
        try {
            ditto.updateTransportConfig(this::transports);
            if (ditto.auth != null) {
                ditto.auth.setExpirationHandler(login);
            }
            properties.subscriptions().forEach(query -> subscribe(ditto, query));
            return ditto;
        } catch (RuntimeException e) {
            ditto.close();
            throw e;
        }
    }

    private void transports(DittoTransportConfig.Builder config) {
        IbidProperties.Peers peers = properties.peers();
        if (!peers.discovery()) {
            config.setAllPeerToPeerEnabled(false);
        }
        config.connect().setTcpServers(peers.connect());
        if (!peers.listen().isEmpty()) {
            int colon = peers.listen().lastIndexOf(':');
            config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp(peers.listen().substring(0, colon))
                    .port(Integer.parseInt(peers.listen().substring(colon + 1)));
        }
    }

    private static void subscribe(Ditto ditto, String query) {
        try {
            ditto.sync.registerSubscription(query);
        } catch (DittoException e) {
            throw new IllegalArgumentException("ibid.subscriptions cannot have `" + query + "`: " + e.getMessage(), e);
        }
    }
}
