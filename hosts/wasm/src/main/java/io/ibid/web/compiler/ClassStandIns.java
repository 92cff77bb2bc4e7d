package io.ibid.web.compiler;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.teavm.model.ClassReaderSource;
import org.teavm.parsing.substitution.DefaultSubstituteClassNameMapping;
import org.teavm.parsing.substitution.SubstituteClassNameMapping;

/** Replaces whole classes of the JDK, and their nested classes, with those of {@code io.ibid.web.classlib}. */
final class ClassStandIns implements SubstituteClassNameMapping {
    private static final List<Class<?>> REPLACED = List.of(
            AtomicLongArray.class,
            Base64.class,
            ConcurrentHashMap.class,
            ConcurrentLinkedQueue.class,
            ConcurrentSkipListMap.class,
            ConcurrentSkipListSet.class,
            MessageDigest.class,
            StringJoiner.class,
            UUID.class);

    private final Map<String, String> standIns = new HashMap<>();
    private final Map<String, String> originals = new HashMap<>();
    private final SubstituteClassNameMapping teavm;

    ClassStandIns(ClassLoader loader) {
        teavm = DefaultSubstituteClassNameMapping.createWithSPI(loader);
        for (Class<?> original : REPLACED) {
            String standIn = "io.ibid.web.classlib.Wasm" + original.getSimpleName();
            standIns.put(original.getName(), standIn);
            originals.put(standIn, original.getName());
        }
    }

    @Override
    public @Nullable String originalToSubstitute(ClassReaderSource classes, String original) {
        String standIn = rename(original, standIns);
        return standIn != null ? standIn : teavm.originalToSubstitute(classes, original);
    }

    @Override
    public String substituteToOriginal(String standIn) {
        String original = rename(standIn, originals);
        return original != null ? original : teavm.substituteToOriginal(standIn);
    }

    private static @Nullable String rename(String name, Map<String, String> outerNames) {
        int end = name.contains("$") ? name.indexOf('$') : name.length();
        String outer = outerNames.get(name.substring(0, end));
        return outer == null ? null : outer + name.substring(end);
    }
}
