package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInt32Constant;
import org.teavm.backend.wasm.model.instruction.WasmIntBinaryOperation;
import org.teavm.backend.wasm.model.instruction.WasmIntType;
import org.teavm.backend.wasm.model.instruction.WasmStructGet;
import org.teavm.backend.wasm.model.instruction.WasmStructSet;

/**
 * Shrinks the download. TeaVM numbers the classes with tags, and gives each class a function that tests whether a tag
 * lies in the range of its subclasses. The thousands of classes without subclasses can share one function, which reads
 * the range from the class.
 */
final class TypeTests {
    private static final int TAGS_PER_CLASS = 2;

    private final WasmModule module;
    private final Map<WasmGlobal, Integer> tags = new HashMap<>();
    private @Nullable WasmFunction fillClass;
    private boolean hasDefault;

    private TypeTests(WasmModule module) {
        this.module = module;
    }

    static void share(WasmModule module) {
        TypeTests tests = new TypeTests(module);
        StartFunction.instructions(module).forEach(tests::visit);
    }

    /** The start function first fills all classes, and then sets their tests. */
    private void visit(WasmInstruction instruction) {
        if (instruction instanceof WasmCall call
                && call.getFunction().getName().equals("teavm@fillRegularClass")
                && call.getPrevious().getPrevious() instanceof WasmInt32Constant tag
                && tag.getPrevious() instanceof WasmGetGlobal type) {
            if (hasDefault) {
                throw new IllegalStateException("Filling " + type.getGlobal().getName() + " could undo its type test");
            }
            fillClass = call.getFunction();
            tags.put(type.getGlobal(), tag.getValue());
        } else if (instruction instanceof WasmStructSet set
                && set.getPrevious() instanceof WasmFunctionReference test
                && test.getPrevious() instanceof WasmGetGlobal type
                && acceptsOnly(type.getGlobal(), test.getFunction())) {
            if (fillClass != null && !hasDefault) {
                setDefault(fillClass, set, addSharedTest(test.getFunction()));
                hasDefault = true;
            }
            List.of(type, test, set).forEach(WasmInstruction::delete);
        }
    }

    /** The constants of a test are the bounds of its ranges, and then its result. */
    private boolean acceptsOnly(WasmGlobal type, WasmFunction test) {
        Integer tag = tags.get(type);
        if (tag == null || !test.getName().contains("@isSupertypes")) {
            return false;
        }
        List<Integer> constants = new ArrayList<>();
        for (WasmInstruction instruction : test.getBody()) {
            if (instruction instanceof WasmInt32Constant constant) {
                constants.add(constant.getValue());
            }
        }
        return constants.equals(List.of(tag, tag + TAGS_PER_CLASS, 1));
    }

    private WasmFunction addSharedTest(WasmFunction model) {
        WasmStructGet tag = (WasmStructGet) model.getBody().getFirst().getNext();
        WasmFunction test = new WasmFunction(model.getType());
        test.setName("teavm@isSameClass");
        model.getType().getParameterTypes().forEach(type -> test.add(new WasmLocal(type)));
        test.getBody()
                .builder()
                .getLocal(test.getLocalVariables().get(0))
                .structGet(tag.getType(), tag.getFieldIndex())
                .getLocal(test.getLocalVariables().get(1))
                .structGet(tag.getType(), tag.getFieldIndex())
                .intBinary(WasmIntType.INT32, WasmIntBinaryOperation.SUB)
                .i32Const(TAGS_PER_CLASS)
                .intBinary(WasmIntType.INT32, WasmIntBinaryOperation.LT_UNSIGNED);
        module.functions.add(test);
        return test;
    }

    private static void setDefault(WasmFunction fillClass, WasmStructSet field, WasmFunction test) {
        fillClass
                .getBody()
                .builder()
                .getLocal(fillClass.getLocalVariables().getFirst())
                .funcRef(test)
                .structSet(field.getType(), field.getFieldIndex());
    }
}
