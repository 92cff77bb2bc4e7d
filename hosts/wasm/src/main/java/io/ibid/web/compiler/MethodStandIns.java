package io.ibid.web.compiler;

import io.ibid.core.platform.ArrayBackports;
import io.ibid.core.platform.CollectionBackports;
import io.ibid.core.platform.IoBackports;
import io.ibid.core.platform.NumberBackports;
import io.ibid.core.platform.StaticOf;
import io.ibid.core.platform.StreamBackports;
import io.ibid.core.platform.TextBackports;
import io.ibid.web.classlib.ArrayStandIns;
import io.ibid.web.classlib.CharsetStandIns;
import io.ibid.web.classlib.CollectionStandIns;
import io.ibid.web.classlib.NumberStandIns;
import io.ibid.web.classlib.PlatformStandIns;
import io.ibid.web.classlib.TextStandIns;
import io.ibid.web.classlib.ZoneStandIns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.teavm.model.AccessLevel;
import org.teavm.model.AnnotationReader;
import org.teavm.model.ClassHierarchy;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassReaderSource;
import org.teavm.model.ElementModifier;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReader;
import org.teavm.model.MethodReference;
import org.teavm.model.ValueType;
import org.teavm.model.emit.ProgramEmitter;
import org.teavm.model.emit.ValueEmitter;

/**
 * Makes methods of the class library forward to our static methods. A stand-in replaces TeaVM's method, and a backport
 * for Android is used where TeaVM has none. The callee changes and not the call, so that method references and the
 * library's own calls follow too.
 */
final class MethodStandIns {
    private static final List<Class<?>> BACKPORTS = List.of(
            ArrayBackports.class,
            CollectionBackports.class,
            IoBackports.class,
            NumberBackports.class,
            StreamBackports.class,
            TextBackports.class);
    private static final List<Class<?>> STAND_INS = List.of(
            ArrayStandIns.class,
            CharsetStandIns.class,
            CollectionStandIns.class,
            NumberStandIns.class,
            PlatformStandIns.class,
            TextStandIns.class,
            ZoneStandIns.class);

    private record StandIn(MethodReference target, boolean isStatic, boolean replaces) {
        MethodDescriptor original() {
            ValueType[] signature = target.getSignature();
            return new MethodDescriptor(
                    target.getName(), Arrays.copyOfRange(signature, isStatic ? 0 : 1, signature.length));
        }
    }

    private final Map<String, List<StandIn>> byOwner = new HashMap<>();
    private final ClassReaderSource classes;

    MethodStandIns(ClassReaderSource classes) {
        this.classes = classes;
        BACKPORTS.forEach(holder -> register(holder, false));
        STAND_INS.forEach(holder -> register(holder, true));
    }

    private void register(Class<?> holder, boolean replaces) {
        for (MethodReader method : classes.get(holder.getName()).getMethods()) {
            if (method.getLevel() == AccessLevel.PUBLIC) {
                AnnotationReader staticOf = method.getAnnotations().get(StaticOf.class.getName());
                String owner =
                        nameOf(staticOf != null ? staticOf.getValue("value").getJavaClass() : method.parameterType(0));
                byOwner.computeIfAbsent(owner, first -> new ArrayList<>())
                        .add(new StandIn(method.getReference(), staticOf != null, replaces));
            }
        }
    }

    private static String nameOf(ValueType type) {
        return ((ValueType.Object) type).getClassName();
    }

    void apply(ClassHolder type) {
        for (StandIn standIn : byOwner.getOrDefault(type.getName(), List.of())) {
            if (standIn.replaces() || lacks(type, standIn.original())) {
                forward(type, standIn);
            }
        }
    }

    private boolean lacks(ClassHolder type, MethodDescriptor method) {
        // TeaVM has keySet, with another type of result.
        return !method.getResultType().isObject(ConcurrentHashMap.KeySetView.class)
                && classes.resolve(new MethodReference(type.getName(), method)) == null;
    }

    private void forward(ClassHolder type, StandIn standIn) {
        MethodHolder replaced = type.getMethod(standIn.original());
        if (replaced != null) {
            type.removeMethod(replaced);
        }
        MethodHolder method = new MethodHolder(standIn.original());
        method.setLevel(AccessLevel.PUBLIC);
        if (standIn.isStatic()) {
            method.getModifiers().add(ElementModifier.STATIC);
        }
        type.addMethod(method);
        ProgramEmitter body = ProgramEmitter.create(method, new ClassHierarchy(classes));
        // Variable 0 is the receiver, and is unused in a static method.
        int first = standIn.isStatic() ? 1 : 0;
        ValueEmitter[] arguments = new ValueEmitter[standIn.target().parameterCount()];
        Arrays.setAll(arguments, i -> body.var(first + i, standIn.target().parameterType(i)));
        ValueEmitter result = body.invoke(standIn.target(), arguments);
        if (method.getResultType().equals(ValueType.VOID)) {
            body.exit();
        } else {
            result.returnValue();
        }
    }
}
