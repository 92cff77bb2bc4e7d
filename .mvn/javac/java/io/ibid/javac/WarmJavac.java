package io.ibid.javac;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;

/**
 * Maven's javac, except that it keeps the classes of the processor path between compilations. Otherwise the JVM would
 * load, interpret and compile Error Prone again for the main sources and for the tests of each module.
 */
public final class WarmJavac extends JavacCompiler {
    /** Each thread has its own loaders, because Error Prone's static caches serve one compilation at a time. */
    private static final ThreadLocal<Map<List<File>, ClassLoader>> LOADERS = ThreadLocal.withInitial(HashMap::new);

    @Override
    protected InProcessCompiler inProcessCompiler() {
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
                return proxy(JavaCompiler.class, (method, arguments) -> {
                    Object result = method.invoke(javac, arguments);
                    return result instanceof StandardJavaFileManager files ? keepingLoaders(files) : result;
                });
            }
        };
    }

    private static StandardJavaFileManager keepingLoaders(StandardJavaFileManager files) {
        return proxy(
                StandardJavaFileManager.class,
                (method, arguments) -> method.getName().equals("getClassLoader")
                                && arguments[0] == StandardLocation.ANNOTATION_PROCESSOR_PATH
                        ? processorLoader(files)
                        : method.invoke(files, arguments));
    }

    /** Returns a child of the kept loader, because javac closes the loader that it gets. */
    private static ClassLoader processorLoader(StandardJavaFileManager files) {
        List<File> jars = new ArrayList<>();
        files.getLocation(StandardLocation.ANNOTATION_PROCESSOR_PATH).forEach(jars::add);
        ClassLoader kept = LOADERS.get()
                .computeIfAbsent(jars, unused -> files.getClassLoader(StandardLocation.ANNOTATION_PROCESSOR_PATH));
        return new ClassLoader(kept) {};
    }

    private interface Forwarding {
        Object call(Method method, Object[] arguments) throws ReflectiveOperationException;
    }

    private static <T> T proxy(Class<T> type, Forwarding forwarding) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return forwarding.call(method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
