package io.ibid.runtime.login;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import java.util.concurrent.Executor;

/** The parts that the logins at all servers share. */
record LoginContext(
        Clock clock,
        Timers timers,
        Randomness randomness,
        Executor loop,
        LoginHost host,
        LoginTarget target,
        LoginProtocol protocol) {}
