package io.ibid.simulation.intent;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Links;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Loads a {@link CorePeer} on the jars of a release. Its statements, store and sync are then that release's. It shares
 * only the clock and the network with the other peers.
 */
public final class ReleaseLoader extends URLClassLoader {
    private static final List<String> SHARED = Stream.of(
                    StatementPeer.class,
                    Violation.class,
                    VirtualTime.class,
                    SimulatedNetwork.class,
                    Link.class,
                    Links.class,
                    LinkProfile.class,
                    Inflow.class,
                    ConnectionFailure.class)
            .map(Class::getName)
            .toList();

    public ReleaseLoader(String classPath) throws MalformedURLException {
        super(new URL[0], ReleaseLoader.class.getClassLoader());
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            addURL(Path.of(entry).toUri().toURL());
        }
    }

    StatementPeer peer(VirtualTime time, SimulatedNetwork network, SplittableRandom random, int number) {
        try {
            return loadClass(CorePeer.class.getName())
                    .asSubclass(StatementPeer.class)
                    .getConstructor(VirtualTime.class, SimulatedNetwork.class, SplittableRandom.class, int.class)
                    .newInstance(time, network, random, number);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("Cannot create a peer from " + List.of(getURLs()), failure);
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        String outermost = name.replaceFirst("\\$.*", "");
        if (!name.startsWith("io.ibid.") || SHARED.contains(outermost)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        return outermost.equals(CorePeer.class.getName()) ? copyFromThisBuild(name) : findClass(name);
    }

    private Class<?> copyFromThisBuild(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] bytes = Objects.requireNonNull(in, name).readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException failure) {
            throw new ClassNotFoundException(name, failure);
        }
    }
}
