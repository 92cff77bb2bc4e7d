package io.ibid.web.sync;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Links;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.runtime.sync.Dialling;
import io.ibid.web.engine.Loop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Dials servers by WebSocket once there is a login, and shows each newer login on the open links. */
public final class ServerLinks implements Links {
    private final Loop loop;
    private final ServerClient client;
    private final Logins logins;

    /** The newest link to each address that is dialled. It may have ended. */
    private final Map<String, SocketLink> links = new LinkedHashMap<>();

    public ServerLinks(Loop loop, ServerClient client, Logins logins, Dialling dialling) {
        this.loop = loop;
        this.client = client;
        this.logins = logins;
        logins.whenChanged(() -> List.copyOf(links.values()).forEach(SocketLink::renew));
        dialling.whenChanged(() -> closeUndialled(dialling));
    }

    private void closeUndialled(Dialling dialling) {
        for (String address : List.copyOf(links.keySet())) {
            SocketLink link = dialling.addresses().contains(address) ? null : links.remove(address);
            if (link != null) {
                link.close("sync was stopped");
            }
        }
    }

    @Override
    public void dial(String address, Dialler dialler) {
        if (!ServerAddress.isUrl(address)) {
            fail(dialler, "this platform connects by WebSocket only, and cannot dial " + address);
            return;
        }
        ServerAddress server = ServerAddress.parse(address);
        if (ServerClient.isSafe(server)) {
            logins.awaitToken(server, token -> connect(server, dialler), dialler::failed);
        } else {
            fail(dialler, String.valueOf(server.tlsRequired().getMessage()));
        }
    }

    private void fail(Dialler dialler, String reason) {
        loop.execute(() -> dialler.failed(new ConnectionFailure(ConnectionFailure.Kind.OTHER, reason)));
    }

    private void connect(ServerAddress server, Dialler dialler) {
        SocketLink previous = links.get(server.toString());
        long allowanceMs = previous == null ? 0 : previous.nextAllowanceMs();
        links.put(server.toString(), new SocketLink(loop, client, server, new Owner(server), allowanceMs, dialler));
    }

    private final class Owner implements SocketLink.Owner {
        private final ServerAddress server;

        Owner(ServerAddress server) {
            this.server = server;
        }

        @Override
        public @Nullable String token() {
            ServerLogin login = logins.view().current(server);
            return login == null ? null : login.credential();
        }

        @Override
        public void onRejected(String token) {
            logins.onRejected(server, token);
        }

        @Override
        public boolean identifiesDevice() {
            return logins.view().isIdentifiedBy(server);
        }

        @Override
        public void refreshCredential() {
            logins.refreshCredential(server);
        }

        @Override
        public void onOutdated(String token) {
            logins.onOutdated(server, token);
        }
    }
}
