package io.ibid.runtime.login;

import io.ibid.runtime.link.ServerAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The logins of a device at one moment, for any thread. The database has received every login in a view, so a link that
 * presents one never carries the former user's work. Each call checks the clock to decide whether a login is valid.
 */
public final class LoginView {
    /** The view of a device that knows no server. */
    public static final LoginView NONE =
            new LoginView(Collections.emptySortedMap(), List.of(), null, PublishedLogin.none());

    /**
     * A server whose login identifies this device, unlike one at which it is a guest.
     *
     * @param last the last login there, even if it has expired
     * @param requiresCredentials whether the server has a provider, or may have one
     * @param hasSecret whether the device logs in by itself, without the application
     * @param hasFailed whether the last attempt has failed
     * @param isSavingRejection whether the last login was rejected, and a restart could still bring it back
     */
    record OwnServer(
            ServerAddress address,
            @Nullable ServerLogin last,
            boolean requiresCredentials,
            boolean hasSecret,
            boolean hasFailed,
            boolean isSavingRejection) {}

    private final Map<String, ServerLogin> logins;
    private final List<OwnServer> servers;
    private final @Nullable ServerLogin identifying;
    private final PublishedLogin published;

    LoginView(
            Map<String, ServerLogin> logins,
            List<OwnServer> servers,
            @Nullable ServerLogin identifying,
            PublishedLogin published) {
        this.logins = logins;
        this.servers = servers;
        this.identifying = identifying;
        this.published = published;
    }

    /** Returns the login at the server that is valid now, or null. */
    public @Nullable ServerLogin current(ServerAddress server) {
        ServerLogin login = logins.get(server.toString());
        return login != null && login.isValid() ? login : null;
    }

    /**
     * Returns the user to show as logged in at the server, or null. Until a login has taken effect, that is the former
     * user or nobody.
     */
    public @Nullable String userInEffect(ServerAddress server) {
        boolean isSavingRejection = servers.stream()
                .anyMatch(own -> own.isSavingRejection() && own.address().equals(server));
        ServerLogin login = isSavingRejection ? logins.get(server.toString()) : current(server);
        return login == null ? null : published.userInEffect(login.userId());
    }

    /**
     * Returns the login whose certificate identifies this device, or null. It may have expired, since its permissions
     * then still bind the device.
     */
    public @Nullable ServerLogin identifying() {
        return identifying;
    }

    /** Returns the users of all kept logins, valid or not. */
    public List<String> users() {
        return logins.values().stream().map(ServerLogin::userId).toList();
    }

    /** Returns whether the login at this server is the {@link #identifying} one. */
    public boolean isIdentifiedBy(ServerAddress server) {
        return identifying != null && identifying.equals(logins.get(server.toString()));
    }

    /** Returns whether there is a login at the server, even an expired one. */
    public boolean hasLoginAt(ServerAddress server) {
        return logins.containsKey(server.toString());
    }

    LoginView withoutLogins() {
        return new LoginView(Collections.emptySortedMap(), servers, null, PublishedLogin.none());
    }

    public boolean hasServer() {
        return !servers.isEmpty();
    }

    public boolean hasServerBesides(ServerAddress url) {
        return servers.stream().anyMatch(server -> !server.address().equals(url));
    }

    /** Returns whether any server has a provider or may have one, so that remote peers need a certificate. */
    public boolean requiresCredentials() {
        return servers.stream().anyMatch(OwnServer::requiresCredentials);
    }

    /**
     * Returns whether the URL leads to a server and not to a small peer: the application logs in there itself, or a
     * login there has brought a certificate, which small peers do not issue.
     */
    public boolean isKnownServer(ServerAddress url) {
        ServerLogin last = logins.get(url.toString());
        return (last != null && last.certified() != null)
                || servers.stream().anyMatch(server -> server.address().equals(url) && !server.hasSecret());
    }

    /** Returns whether no server has a valid login yet, and no attempt has failed. */
    public boolean awaitsFirstLogin() {
        return servers.stream().allMatch(server -> !server.hasFailed() && current(server.address()) == null);
    }
}
