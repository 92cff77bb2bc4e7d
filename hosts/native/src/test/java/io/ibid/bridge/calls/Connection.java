package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.testkit.Wait;
import java.util.concurrent.atomic.AtomicBoolean;

/** The way on which a {@link TestClient} reaches an open database. */
interface Connection {
    interface Opener {
        Connection open(Value.Struct options, Calls.Outbox callback);
    }

    void call(String client, long id, String method, byte[] arguments);

    void cancel(String client, long id);

    void disconnect(String client);

    /** Returns once the database has closed. */
    void close();

    /** Calls the host in this process. */
    record Direct(CallHost host) implements Connection {
        static Direct open(Value.Struct options, Calls.Outbox callback) {
            return new Direct(CallHost.open(OpenOptions.checked(options), callback));
        }

        @Override
        public void call(String client, long id, String method, byte[] arguments) {
            host.execute(calls -> calls.start(client, id, method, arguments));
        }

        @Override
        public void cancel(String client, long id) {
            host.execute(calls -> calls.cancel(client, id));
        }

        @Override
        public void disconnect(String client) {
            host.execute(calls -> calls.disconnect(client));
        }

        @Override
        public void close() {
            AtomicBoolean isClosed = new AtomicBoolean();
            host.close(() -> isClosed.set(true));
            Wait.until("the database has closed", isClosed::get);
        }
    }
}
