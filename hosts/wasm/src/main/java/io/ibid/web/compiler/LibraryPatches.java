package io.ibid.web.compiler;

import io.ibid.web.classlib.Checked;
import io.ibid.web.classlib.CollectionStandIns;
import io.ibid.web.classlib.SeededHash;
import io.ibid.web.classlib.TextStandIns;
import org.teavm.model.AccessLevel;
import org.teavm.model.ClassHierarchy;
import org.teavm.model.ClassHolder;
import org.teavm.model.Instruction;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.Program;
import org.teavm.model.ValueType;
import org.teavm.model.emit.ProgramEmitter;
import org.teavm.model.emit.ValueEmitter;
import org.teavm.model.instructions.ExitInstruction;
import org.teavm.model.instructions.InvokeInstruction;

/** The patches that a stand-in cannot express, because they change private members. */
final class LibraryPatches {
    private LibraryPatches() {}

    static void apply(ClassHolder type, ClassHierarchy hierarchy) {
        switch (type.getName()) {
            case "io.ibid.core.platform.Intrinsics" ->
                ProgramEmitter.create(method(type, "fastest"), hierarchy)
                        .construct(type.getName())
                        .returnValue();
            case "java.lang.AbstractStringBuilder" -> useExactDoubles(type, hierarchy);
            // After a removal has moved the rest to the left, the iterator steps to the right.
            case "java.util.ArrayDeque$1" -> renameCall(method(type, "remove"), "modInc", "modDec");
            case "java.lang.String" -> addLatin1Constructor(type, hierarchy);
            case "java.lang.System" -> checkOverflow(method(type, "arraycopy").getProgram());
            case "java.util.TreeMap$EntryIterator" -> checkEndAfterRemoval(type);
            case "java.util.HashMap",
                    "java.util.LinkedHashMap",
                    "java.util.TemplateCollections$NElementSet",
                    "java.util.TemplateCollections$NEtriesMap" ->
                type.getMethods().forEach(LibraryPatches::seedHashes);
            case "java.util.stream.impl.SimpleStreamImpl",
                    "java.util.stream.intimpl.SimpleIntStreamImpl",
                    "java.util.stream.longimpl.SimpleLongStreamImpl",
                    "java.util.stream.doubleimpl.SimpleDoubleStreamImpl" ->
                replaceDistinct(method(type, "distinct"), hierarchy);
            case "java.lang.Integer", "java.lang.Long" ->
                acceptAllDigits(ProgramEmitter.create(method(type, "decodeDigit"), hierarchy));
            case "io.ibid.web.classlib.ZoneStandIns" ->
                ProgramEmitter.create(method(type, "table"), hierarchy)
                        .constant(ZoneTable.write())
                        .returnValue();
            // The stand-ins of these classes need no providers.
            case "org.slf4j.LoggerFactory", "java.time.zone.ZoneRulesProvider" ->
                type.removeMethod(method(type, "<clinit>"));
            default -> {}
        }
    }

    /** Every concatenation of a double ends in this method, which now calls the stand-in of {@link Double#toString}. */
    private static void useExactDoubles(ClassHolder builder, ClassHierarchy hierarchy) {
        ValueType self = ValueType.object(builder.getName());
        ProgramEmitter body = ProgramEmitter.create(
                builder.getMethod(new MethodDescriptor("insert", ValueType.INTEGER, ValueType.DOUBLE, self)),
                hierarchy);
        ValueEmitter text = body.invoke(Double.class, "toString", String.class, body.var(2, double.class));
        body.var(0, self)
                .invokeSpecial("insert", self, body.var(1, int.class), text)
                .returnValue();
    }

    private static void renameCall(MethodHolder method, String from, String to) {
        for (Instruction instruction : Instructions.of(method.getProgram())) {
            if (instruction instanceof InvokeInstruction call
                    && call.getMethod().getName().equals(from)) {
                call.setMethod(new MethodReference(
                        call.getMethod().getClassName(), to, call.getMethod().getSignature()));
                return;
            }
        }
        throw new IllegalStateException(method.getReference() + " no longer calls " + from + ": review its patch");
    }

    private static MethodHolder method(ClassHolder type, String name) {
        return type.getMethods().stream()
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(type.getName() + " no longer has " + name + ": review its patch"));
    }

    private static void addLatin1Constructor(ClassHolder string, ClassHierarchy hierarchy) {
        MethodHolder constructor = new MethodHolder(
                new MethodDescriptor("<init>", byte[].class, int.class, int.class, int.class, void.class));
        constructor.setLevel(AccessLevel.PUBLIC);
        string.addMethod(constructor);
        ProgramEmitter body = ProgramEmitter.create(constructor, hierarchy);
        ValueEmitter characters = body.invoke(
                TextStandIns.class,
                "widen",
                char[].class,
                body.var(1, byte[].class),
                body.var(2, int.class),
                body.var(3, int.class),
                body.var(4, int.class));
        body.var(0, String.class).invokeSpecial(String.class, "<init>", characters);
        body.exit();
    }

    private static void checkOverflow(Program arraycopy) {
        MethodReference check =
                new MethodReference(Checked.class, "copyRange", int.class, int.class, int.class, void.class);
        arraycopy
                .basicBlockAt(0)
                .addFirst(Instructions.staticCall(
                        check, null, arraycopy.variableAt(2), arraycopy.variableAt(4), arraycopy.variableAt(5)));
    }

    /**
     * After a removal the iterator of a range overlooks its end, so clearing a range would clear all that follows it.
     */
    private static void checkEndAfterRemoval(ClassHolder iterator) {
        Program remove = method(iterator, "remove").getProgram();
        for (Instruction instruction : Instructions.of(remove)) {
            if (instruction instanceof ExitInstruction exit) {
                InvokeInstruction check = Instructions.staticCall(
                        method(iterator, "checkFinished").getReference(), null);
                check.setInstance(remove.variableAt(0));
                exit.insertPrevious(check);
            }
        }
    }

    private static void seedHashes(MethodHolder method) {
        MethodReference seeded = new MethodReference(SeededHash.class, "of", Object.class, int.class);
        for (Instruction instruction : Instructions.of(method.getProgram())) {
            if (instruction instanceof InvokeInstruction call
                    && call.getMethod().getName().equals("hashCode")) {
                call.replace(Instructions.staticCall(
                        seeded,
                        call.getReceiver(),
                        call.getInstance() != null
                                ? call.getInstance()
                                : call.getArguments().getFirst()));
            }
        }
    }

    private static void replaceDistinct(MethodHolder distinct, ClassHierarchy hierarchy) {
        ValueType stream = distinct.getResultType();
        ProgramEmitter body = ProgramEmitter.create(distinct, hierarchy);
        body.invoke(CollectionStandIns.class.getName(), "distinct", stream, body.var(0, stream))
                .returnValue();
    }

    /** The JDK parses the digits of every script. */
    private static void acceptAllDigits(ProgramEmitter body) {
        body.invoke(Character.class, "digit", int.class, body.var(1, char.class), body.constant(Character.MAX_RADIX))
                .returnValue();
    }
}
