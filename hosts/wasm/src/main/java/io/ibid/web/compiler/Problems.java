package io.ibid.web.compiler;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.callgraph.CallGraph;
import org.teavm.callgraph.CallGraphNode;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.model.CallLocation;
import org.teavm.model.MethodReference;
import org.teavm.vm.TeaVM;

/** Reports each problem of a compilation once, with the calls that first reached it. */
final class Problems {
    private static final int MAX_CALLERS = 14;

    private Problems() {}

    static void requireNone(TeaVM vm) {
        Map<String, String> callersByProblem = new LinkedHashMap<>();
        for (Problem problem : vm.getProblemProvider().getProblems()) {
            DefaultProblemTextConsumer text = new DefaultProblemTextConsumer();
            problem.render(text);
            callersByProblem.computeIfAbsent(
                    text.getText(), first -> callers(vm.getDependencyInfo().getCallGraph(), problem.getLocation()));
        }
        if (!callersByProblem.isEmpty()) {
            StringBuilder report = new StringBuilder(
                    "The code uses what Wasm lacks. Keep it unreachable, or add a stand-in (see io.ibid.web.classlib):");
            callersByProblem.forEach((problem, callers) ->
                    report.append('\n').append(problem).append("\n    ").append(callers));
            throw new IllegalStateException(report.toString());
        }
    }

    /**
     * Threads and dates compile, but need imports that our loader leaves out. It builds some names from a type or an
     * arity.
     */
    static void requireImports(WasmModule module, String loader) {
        Set<String> words = new HashSet<>(List.of(loader.split("\\W+")));
        for (WasmFunction function : module.functions) {
            String name = function.getImportName();
            if (name != null
                    && !function.getImportModule().equals("teavmMath")
                    && !words.contains(name)
                    && !words.contains(name.replaceAll("^(un)?wrap|\\d+$", ""))) {
                throw new IllegalStateException("runtime.js lacks the import " + function.getImportModule() + "." + name
                        + " of " + function.getName());
            }
        }
    }

    private static String callers(CallGraph graph, @Nullable CallLocation location) {
        if (location == null || location.getMethod() == null) {
            return "";
        }
        Set<MethodReference> chain = new LinkedHashSet<>();
        CallGraphNode node = graph.getNode(location.getMethod());
        while (node != null && chain.size() < MAX_CALLERS) {
            chain.add(node.getMethod());
            node = node.getCallerCallSites().stream()
                    .flatMap(site -> site.getCallers().stream())
                    .filter(caller -> !chain.contains(caller.getMethod()))
                    .findFirst()
                    .orElse(null);
        }
        return chain.stream()
                .map(method -> method.getClassName().replaceFirst(".*\\.", "") + "." + method.getName())
                .collect(Collectors.joining(" < "));
    }
}
