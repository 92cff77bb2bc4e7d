package io.ibid.web.compiler;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.teavm.backend.wasm.model.WasmCollection;
import org.teavm.backend.wasm.model.WasmEntity;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmGlobal;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.WasmType;
import org.teavm.backend.wasm.model.instruction.WasmGetGlobal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.optimization.WasmUsageCounter;

/**
 * Shrinks the download. TeaVM numbers functions and globals by how often they are used. Brotli does better if similar
 * functions are neighbours, and if variables are numbered in the order of their first use.
 */
final class IndexOrder {
    /** This many indexes take one byte, so the most frequently used items get them. */
    private static final int SHORT_INDEXES = 128;

    /** The parts of a name that mark a generated function, a constructor, or a method of a record or a lambda. */
    private static final List<String> KINDS = List.of(
            "@caller",
            "@isSupertypes",
            "@initializer",
            "@",
            "::equals",
            "::hashCode",
            "::toString",
            "<init>",
            "<clinit>",
            "$lambda$");

    private IndexOrder() {}

    static void apply(WasmModule module) {
        WasmUsageCounter counter = new WasmUsageCounter();
        counter.applyToModule(module);
        orderGlobals(module, counter);
        // A global must follow those that its initial value reads.
        module.prepareForRendering();
        TypeOrder.apply(module, counter);
        orderFunctions(module, counter);
        module.functions.forEach(IndexOrder::orderLocals);
    }

    private static void orderGlobals(WasmModule module, WasmUsageCounter counter) {
        Map<WasmGlobal, Integer> firstUses = new HashMap<>();
        for (WasmInstruction instruction : StartFunction.instructions(module)) {
            if (instruction instanceof WasmGetGlobal get) {
                firstUses.putIfAbsent(get.getGlobal(), firstUses.size());
            }
        }
        sort(
                module.globals,
                counter::usages,
                Comparator.<WasmGlobal>comparingInt(global -> firstUses.getOrDefault(global, -1))
                        .thenComparing(WasmGlobal::getName));
    }

    private static void orderFunctions(WasmModule module, WasmUsageCounter counter) {
        Map<WasmFunction, String> kinds = new HashMap<>();
        for (WasmFunction function : module.functions) {
            kinds.put(
                    function,
                    KINDS.stream()
                            .filter(function.getName()::contains)
                            .findFirst()
                            .orElse(""));
        }
        // The section of names must list the imports first.
        sort(
                module.functions,
                function -> function.getImportName() != null ? Integer.MAX_VALUE : counter.usages(function),
                Comparator.<WasmFunction, String>comparing(kinds::get)
                        .thenComparingInt(function -> module.types.indexOf(function.getType()))
                        .thenComparing(WasmFunction::getName));
    }

    private static <T extends WasmEntity> void sort(WasmCollection<T> all, ToIntFunction<T> uses, Comparator<T> rest) {
        Comparator<T> mostUsedFirst = Comparator.comparingInt(uses).reversed();
        Set<T> mostUsed =
                all.stream().sorted(mostUsedFirst).limit(SHORT_INDEXES).collect(Collectors.toSet());
        all.sort(Comparator.<T>comparingInt(each -> mostUsed.contains(each) ? -uses.applyAsInt(each) : 0)
                .thenComparing(rest));
    }

    /** TeaVM cannot move a local, so each place takes over the type and the name of the local that belongs there. */
    private static void orderLocals(WasmFunction function) {
        List<WasmLocal> locals = function.getLocalVariables();
        int parameters = function.getType().getParameterTypes().size();
        Map<WasmLocal, WasmLocal> places = new LinkedHashMap<>();
        Code.replaceLocals(
                function.getBody(),
                local -> local.getIndex() < parameters
                        ? local
                        : places.computeIfAbsent(local, first -> locals.get(parameters + places.size())));
        List<WasmType> types = places.keySet().stream().map(WasmLocal::getType).toList();
        List<String> names = places.keySet().stream().map(WasmLocal::getName).toList();
        for (int i = 0; i < types.size(); i++) {
            locals.get(parameters + i).setType(types.get(i));
            locals.get(parameters + i).setName(names.get(i));
        }
    }
}
