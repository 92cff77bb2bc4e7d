package io.ibid.runtime.sync;

import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the servers that a device dials, and has the names by which the diagnosis knows other addresses. */
public final class Addresses {
    /** The source of the addresses of neighbours that an earlier run has met. */
    public static final String REMEMBERED_SOURCE = "remembered";

    /** The prefix of the address of a transport that the application supplies. */
    public static final String STREAM_PREFIX = "stream:";

    private Addresses() {}

    /**
     * Returns the URLs to dial: that of the device's own server under any configuration, and then the further ones.
     *
     * @param own the server at which the application logs in; null if the database has none
     * @param useAsGuest must pass each further server to {@link Logins#useAsGuest} before that server is dialled
     * @param onInvalid receives the error of each URL that is left out
     */
    public static List<String> ofServers(
            @Nullable ServerAddress own,
            List<String> configured,
            Consumer<ServerAddress> useAsGuest,
            Consumer<IbidException> onInvalid) {
        List<String> urls = new ArrayList<>(own == null ? List.of() : List.of(own.toString()));
        for (String url : configured) {
            try {
                ServerAddress further = ServerAddress.parse(url);
                if (!further.equals(own)) {
                    useAsGuest.accept(further);
                    urls.add(further.toString());
                }
            } catch (IbidException invalid) {
                onInvalid.accept(invalid);
            }
        }
        return urls;
    }
}
