package io.ibid.acceptance.processes;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.Map;

/** Stops a child at an exact call, so that a kill hits a short window every time. */
final class Debugger {
    /** The child's {@code JAVA_TOOL_OPTIONS}. */
    static final String OPTIONS = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0";

    private final VirtualMachine child;

    /** Suspends the child. The connection ends with its process. */
    Debugger(long pid) throws IOException, IllegalConnectorArgumentsException {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.ProcessAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("pid").setValue(String.valueOf(pid));
        child = connector.attach(arguments);
        child.suspend();
    }

    /** Lets the child run until the n-th call of a method begins. The child must have loaded the class. */
    void runTo(Class<?> type, String method, int calls) throws InterruptedException {
        BreakpointRequest breakpoint = child.eventRequestManager()
                .createBreakpointRequest(child.classesByName(type.getName())
                        .getFirst()
                        .methodsByName(method)
                        .getFirst()
                        .location());
        breakpoint.addCountFilter(calls);
        breakpoint.enable();
        child.resume();
        EventSet events;
        do {
            events = child.eventQueue().remove(Wait.LIMIT.toMillis());
            if (events == null) {
                throw new AssertionError("the child has not called " + method + " " + calls + " times");
            }
        } while (events.stream().noneMatch(BreakpointEvent.class::isInstance));
    }
}
