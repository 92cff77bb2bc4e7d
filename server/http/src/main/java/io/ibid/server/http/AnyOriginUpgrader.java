package io.ibid.server.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.spi.Http1RoutedUpgrade;
import io.helidon.webserver.http1.spi.Http1RoutedUpgrader;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.websocket.WsConfig;
import io.helidon.webserver.websocket.WsUpgrader;
import java.util.Optional;

/**
 * Upgrades to a WebSocket for any origin that the {@link UpgradeGuard} has accepted. The web server's own list of
 * origins has no wildcard.
 */
final class AnyOriginUpgrader implements Http1RoutedUpgrader {
    @Override
    public String supportedProtocol() {
        return "websocket";
    }

    @Override
    public ServerConnection upgrade(ConnectionContext connection, HttpPrologue prologue, WritableHeaders<?> headers) {
        return allowingOriginOf(headers).upgrade(connection, prologue, headers);
    }

    @Override
    public Optional<Http1RoutedUpgrade> routedUpgrade(
            ConnectionContext connection, HttpPrologue prologue, WritableHeaders<?> headers) {
        return allowingOriginOf(headers).routedUpgrade(connection, prologue, headers);
    }

    private static Http1RoutedUpgrader allowingOriginOf(Headers headers) {
        WsConfig.Builder config = WsConfig.builder();
        headers.first(HeaderNames.ORIGIN).ifPresent(config::addOrigin);
        return (Http1RoutedUpgrader) WsUpgrader.create(config.build());
    }
}
