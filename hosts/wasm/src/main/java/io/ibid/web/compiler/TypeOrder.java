package io.ibid.web.compiler;

import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.teavm.backend.wasm.model.WasmCompositeType;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmFunctionType;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmStructure;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.optimization.WasmUsageCounter;

/**
 * Numbers the types, and puts them into one recursion group. There they may name each other in any order, and Wasm
 * never takes two classes with the same fields for one.
 */
final class TypeOrder {
    /** This many indexes take one byte wherever a type is named. */
    private static final int SHORT_INDEXES = 64;

    private TypeOrder() {}

    /** The most used types come first, then the classes by name, and then the signatures. */
    static void apply(WasmModule module, WasmUsageCounter counter) {
        Set<WasmCompositeType> order = builtinTypes(module);
        int ungrouped = order.size();
        module.types.stream()
                .sorted(Comparator.<WasmCompositeType>comparingInt(counter::usages)
                        .reversed())
                .limit(SHORT_INDEXES)
                .forEach(type -> addAfterSupertypes(type, order));
        module.types.stream()
                .filter(WasmStructure.class::isInstance)
                .sorted(Comparator.comparing(type -> String.valueOf(type.getName())))
                .forEach(type -> addAfterSupertypes(type, order));
        module.types.forEach(type -> addAfterSupertypes(type, order));
        module.types.clear();
        order.forEach(module.types::add);
        startGroup(module.types.get(ungrouped), order.size() - ungrouped);
    }

    /** A browser only links its string builtins if their types are outside the recursion group. */
    private static Set<WasmCompositeType> builtinTypes(WasmModule module) {
        Set<WasmCompositeType> types = new LinkedHashSet<>();
        for (WasmFunction function : module.functions) {
            if ("wasm:js-string".equals(function.getImportModule())) {
                for (WasmType parameter : function.getType().getParameterTypes()) {
                    if (parameter instanceof WasmType.CompositeReference characters) {
                        types.add(characters.composite);
                    }
                }
                types.add(function.getType());
            }
        }
        return types;
    }

    private static void addAfterSupertypes(WasmCompositeType type, Set<WasmCompositeType> order) {
        if (type instanceof WasmStructure structure && structure.getSupertype() != null) {
            addAfterSupertypes(structure.getSupertype(), order);
        } else if (type instanceof WasmFunctionType function) {
            function.getSupertypes().forEach(supertype -> addAfterSupertypes(supertype, order));
        }
        order.add(type);
    }

    /** TeaVM has no setter for the size of a group. */
    private static void startGroup(WasmCompositeType first, int size) {
        try {
            Field count = WasmCompositeType.class.getDeclaredField("recursiveTypeCount");
            count.setAccessible(true);
            count.setInt(first, size);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("This version of TeaVM groups its types in another way", e);
        }
    }
}
