package io.ibid.web;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.OpenOptions;
import io.ibid.web.disk.JvmCrypto;
import io.ibid.web.disk.ModelFiles;
import io.ibid.web.engine.TestCalls;
import io.ibid.web.engine.TestLoop;
import io.ibid.web.sync.FakeNetwork;
import java.util.concurrent.atomic.AtomicBoolean;

/** An engine on the test's thread. */
public final class TestEngine implements AutoCloseable {
    public final TestLoop host = new TestLoop();
    public final TestCalls page = new TestCalls(host);
    public final FakeNetwork network = new FakeNetwork();
    public final WasmHost engine;

    public TestEngine() {
        this(Value.Struct.EMPTY.with("databaseID", Value.of("shop")));
    }

    public TestEngine(Value.Struct options) {
        this(options, new ModelFiles());
    }

    public TestEngine(Value.Struct options, ModelFiles files) {
        engine = new WasmHost(host.loop(), page.calls(), files, new JvmCrypto(), network, new OpenOptions(options));
    }

    @Override
    public void close() {
        AtomicBoolean isClosed = new AtomicBoolean();
        host.loop().execute(() -> engine.close(() -> isClosed.set(true)));
        host.await(isClosed::get);
    }
}
