package io.ibid.web.compiler;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.teavm.jso.JSBody;
import org.teavm.model.AnnotationHolder;
import org.teavm.model.AnnotationValue;
import org.teavm.model.ClassHolder;
import org.teavm.model.ElementModifier;
import org.teavm.model.MethodHolder;

/**
 * Moves the scripts of {@link JSBody} into the loader. TeaVM would build them with {@code new Function} at run time,
 * which a content security policy forbids. The Wasm keeps only the name of each script.
 */
final class Scripts {
    private static final Pattern NAME = Pattern.compile("\\$script\\d+\\$");

    private final Map<String, String> functions = new LinkedHashMap<>();

    void extract(ClassHolder type) {
        for (MethodHolder method : type.getMethods()) {
            AnnotationHolder body = method.getAnnotations().get(JSBody.class.getName());
            if (body != null) {
                String name = "$script" + functions.size() + "$";
                functions.put(name, function(body, method.hasModifier(ElementModifier.STATIC)));
                body.getValues().put("script", new AnnotationValue("return " + name + "();"));
            }
        }
    }

    private static String function(AnnotationHolder body, boolean isStatic) {
        String parameters = Stream.ofNullable(body.getValue("params"))
                .flatMap(list -> list.getList().stream())
                .map(AnnotationValue::getString)
                .collect(Collectors.joining(", "));
        String function =
                "function (" + parameters + ") {\n" + body.getValue("script").getString() + "\n}";
        return isStatic ? function : "Function.prototype.call.bind(" + function + ")";
    }

    /** Returns the JavaScript that registers the scripts which the module names. */
    String usedBy(byte[] wasm) {
        Set<String> named = NAME.matcher(new String(wasm, StandardCharsets.ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        return functions.entrySet().stream()
                .filter(script -> named.contains(script.getKey()))
                .map(script -> "scripts." + script.getKey() + " = " + script.getValue() + ";\n")
                .collect(Collectors.joining());
    }
}
