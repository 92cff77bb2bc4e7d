package io.ibid.simulation.machine;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.Logins;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An app that logs in through the runtime's {@link Logins}, as an SDK does. It outlives its device's processes. */
public interface App {
    ServerAddress SERVER = ServerAddress.parse("https://shop.test");

    LoginHost loginHost(String peerKey, Timers timers, Offload offload);

    /** @param onChanged gets the present grant, or null, whenever the logins may have changed */
    void onStarted(Logins logins, Timers timers, Consumer<@Nullable Grant> onChanged);

    void onDied();

    /** Whether a dial to this address waits for a login, whose token the remote peer may reject or find outdated. */
    default boolean showsTokenTo(String address) {
        return false;
    }
}
