package io.ibid.cli.types;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Java's rules for names. {@code SourceVersion} has some of them, but its module is not part of every runtime. */
final class JavaNames {
    private static final Pattern IDENTIFIER = Pattern.compile("[\\p{L}_$][\\p{L}\\w$]*");

    private static final Set<String> KEYWORDS = Set.of("""
            _ abstract assert boolean break byte case catch char class const continue default do double else enum
            extends false final finally float for goto if implements import instanceof int interface long native new
            null package private protected public return short static strictfp super switch synchronized this throw
            throws transient true try void volatile while""".split("\\s"));

    /** The methods of every object, and a class that the records' annotations name, which a component would hide. */
    private static final Set<String> NO_COMPONENTS = Set.of(
            "clone", "finalize", "getClass", "hashCode", "notify", "notifyAll", "toString", "wait", "JsonInclude");

    private static final Set<String> NO_CLASSES = Set.of("permits", "record", "sealed", "var", "yield");

    private JavaNames() {}

    static boolean isPackage(String name) {
        return Stream.of(name.split("\\.", -1)).allMatch(JavaNames::isIdentifier);
    }

    static boolean isClass(String name) {
        return isIdentifier(name) && !NO_CLASSES.contains(name);
    }

    private static boolean isIdentifier(String name) {
        return name.length() <= Identifiers.LENGTH_MAX
                && IDENTIFIER.matcher(name).matches()
                && !KEYWORDS.contains(name);
    }

    private static boolean isComponent(String name) {
        return isIdentifier(name) && !NO_COMPONENTS.contains(name);
    }

    /** Returns the name of each field's component, which is the field's own wherever Java allows that. */
    static Map<String, String> components(Set<String> fields) {
        Identifiers free = new Identifiers(fields);
        Map<String, String> components = new LinkedHashMap<>();
        fields.forEach(
                field -> components.put(field, isComponent(field) ? field : free.claim(camelCase(field, fields))));
        return components;
    }

    private static String camelCase(String field, Set<String> siblings) {
        String words = Identifiers.beginningWithLetter(Identifiers.words(field, siblings), "field");
        String name = Character.toLowerCase(words.charAt(0)) + words.substring(1);
        return isComponent(name) ? name : name + "_";
    }
}
