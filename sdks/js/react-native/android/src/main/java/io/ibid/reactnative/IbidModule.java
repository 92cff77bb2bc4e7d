package io.ibid.reactnative;

import com.facebook.react.bridge.Arguments;
import com.facebook.react.bridge.Promise;
import com.facebook.react.bridge.ReactApplicationContext;
import com.facebook.react.bridge.ReactContextBaseJavaModule;
import com.facebook.react.bridge.ReactMethod;
import io.ibid.android.WrappedKey;
import io.ibid.bridge.FrameStream;
import io.ibid.core.error.IbidException;
import io.ibid.kotlin.transports.DittoSyncPermissions;
import io.ibid.peer.platform.Host;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Gives JavaScript the engine's queues, and what else its runtime lacks. Bytes travel as Base64. React Native calls the
 * synchronous methods on the thread of JavaScript, and the others in order on one thread that all modules share. So no
 * method waits. The module uses no Codegen, whose C++ would need the NDK.
 */
public final class IbidModule extends ReactContextBaseJavaModule {
    static final String NAME = "Ibid";

    private final Map<Integer, FrameStream> streams = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();

    /** Has a thread for each queue that waits for a message, and for each use of the disk or the Keystore. */
    private final ExecutorService waiting = Executors.newCachedThreadPool(task -> new Thread(task, "ibid-react"));

    private final ScheduledExecutorService timers =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "ibid-react-timers"));

    // Guarded by the monitor.
    private int lastQueue;
    private boolean isInvalidated;

    IbidModule(ReactApplicationContext context) {
        super(context);
    }

    @Override
    public String getName() {
        return NAME;
    }

    @ReactMethod(isBlockingSynchronousMethod = true)
    public synchronized double open() {
        lastQueue++;
        if (!isInvalidated) {
            streams.put(lastQueue, new FrameStream());
        }
        return lastQueue;
    }

    @ReactMethod
    public void send(double queue, String frames) {
        FrameStream stream = streams.get((int) queue);
        if (stream != null) {
            stream.send(Base64.getDecoder().decode(frames));
        }
    }

    @ReactMethod
    public void next(double queue, Promise promise) {
        FrameStream stream = streams.get((int) queue);
        settleLater(promise, () -> stream == null ? null : toBase64(stream.next()));
    }

    @ReactMethod
    public void close(double queue) {
        FrameStream stream = streams.remove((int) queue);
        if (stream != null) {
            stream.close();
        }
    }

    /** Unlike a timer of React Native, this also ends while the app is paused. */
    @ReactMethod
    public synchronized void sleep(double delayMs, Promise promise) {
        if (!isInvalidated) {
            timers.schedule(() -> promise.resolve(null), (long) delayMs, TimeUnit.MILLISECONDS);
        }
    }

    @ReactMethod(isBlockingSynchronousMethod = true)
    public String rootDirectory() {
        return Host.current().rootDirectory().getPath();
    }

    @ReactMethod(isBlockingSynchronousMethod = true)
    public String randomBytes(double count) {
        byte[] bytes = new byte[(int) count];
        random.nextBytes(bytes);
        return toBase64(bytes);
    }

    @ReactMethod
    public void sha256(String bytes, Promise promise) {
        byte[] input = Base64.getDecoder().decode(bytes);
        settleLater(promise, () -> toBase64(MessageDigest.getInstance("SHA-256").digest(input)));
    }

    @ReactMethod
    public void createTemporaryFile(String bytes, Promise promise) {
        byte[] content = Base64.getDecoder().decode(bytes);
        settleLater(
                promise,
                () -> Files.write(Files.createTempFile("serverCaPem", ".pem"), content)
                        .toString());
    }

    @ReactMethod
    public void deleteFile(String path, Promise promise) {
        settleLater(promise, () -> Files.deleteIfExists(Paths.get(path)));
    }

    @ReactMethod
    public void encryptionKey(String name, Promise promise) {
        settleLater(promise, () -> toBase64(keyNamed(name).readOrCreate()));
    }

    @ReactMethod
    public void deleteKey(String name, Promise promise) {
        settleLater(promise, () -> {
            keyNamed(name).delete();
            return null;
        });
    }

    @ReactMethod
    public void missingPermissions(Promise promise) {
        DittoSyncPermissions permissions = new DittoSyncPermissions(getReactApplicationContext());
        settleLater(promise, () -> Arguments.fromArray(permissions.missingPermissions()));
    }

    @ReactMethod
    public void refreshPermissions() {
        Host.current().onPermissionsChanged();
    }

    /** A reload ends the JavaScript, so its databases close. The next opening of a folder waits for that. */
    @Override
    public synchronized void invalidate() {
        isInvalidated = true;
        streams.values().forEach(FrameStream::close);
        streams.clear();
        waiting.shutdown();
        timers.shutdownNow();
    }

    /** Once the module is invalidated, no JavaScript waits for the promise. */
    private synchronized void settleLater(Promise promise, Callable<Object> work) {
        if (isInvalidated) {
            return;
        }
        waiting.execute(() -> {
            try {
                promise.resolve(work.call());
            } catch (IbidException e) {
                promise.reject(e.code().text(), e.getMessage());
            } catch (Exception | OutOfMemoryError e) {
                promise.reject("internal", e);
            }
        });
    }

    private static WrappedKey keyNamed(String name) {
        return new WrappedKey(Host.current().rootDirectory(), name);
    }

    private static String toBase64(byte[] bytes) {
        return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
    }
}
