package io.ibid.android

import net.bytebuddy.agent.ByteBuddyAgent
import net.bytebuddy.agent.builder.AgentBuilder
import net.bytebuddy.asm.Advice
import net.bytebuddy.description.method.MethodDescription
import net.bytebuddy.matcher.ElementMatchers.isMethod
import net.bytebuddy.matcher.ElementMatchers.nameMatches
import net.bytebuddy.matcher.ElementMatchers.named

/** Stands in for StrictMode, whose hooks are in Android's class library, by adding such hooks to the JDK's files and sockets. */
object IoGuard {
    private val hookedMethods = mapOf(
        "java.io.File" to "exists|isDirectory|isFile|length|list.*|mkdirs?|delete|renameTo|getUsableSpace|getCanonicalPath",
        "java.io.FileInputStream" to "open|read.*",
        "java.io.FileOutputStream" to "open|write",
        "java.io.RandomAccessFile" to "open|read|write|seek",
        "java.net.InetAddress" to "getAllByName",
        "java.net.NetworkInterface" to "getNetworkInterfaces|networkInterfaces",
        "sun.nio.fs.UnixNativeDispatcher" to ".*",
        "sun.nio.ch.FileChannelImpl" to "read|write|force",
        "sun.nio.ch.NioSocketImpl" to "bind|connect|accept|read|write|close",
        "sun.nio.ch.DatagramChannelImpl" to "bind|send|receive",
    )

    init {
        var agent = AgentBuilder.Default().disableClassFormatChanges().with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
            .redefineOnly(*hookedMethods.keys.map { Class.forName(it) }.toTypedArray())
            .ignore(named("")) as AgentBuilder
        for ((type, methods) in hookedMethods) {
            val hook = Advice.to(Hook::class.java).on(isMethod<MethodDescription>().and(nameMatches(methods)))
            agent = agent.type(named(type)).transform { builder, _, _, _, _ -> builder.visit(hook) }
        }
        val instrumentation = ByteBuddyAgent.install()
        instrumentation.removeTransformer(agent.installOn(instrumentation))
    }

    /** The JDK's classes cannot see ours, so the hook finds the recorder through the thread. */
    object Hook {
        @JvmStatic
        @Advice.OnMethodEnter
        fun enter() {
            (Thread.currentThread().uncaughtExceptionHandler as? Runnable)?.run()
        }
    }

    private class Recorder(handler: Thread.UncaughtExceptionHandler) :
        Thread.UncaughtExceptionHandler by handler,
        Runnable {
        val calls = ArrayList<Throwable>()

        override fun run() {
            calls.add(Throwable())
        }
    }

    /** Returns the stacks of the I/O that the work does on this thread. */
    fun ioOf(work: () -> Unit): Set<String> {
        val thread = Thread.currentThread()
        val handler = thread.uncaughtExceptionHandler
        val recorder = Recorder(handler).apply { run() } // loads what the recorder itself needs
        recorder.calls.clear()
        thread.uncaughtExceptionHandler = recorder
        try {
            work()
        } finally {
            thread.uncaughtExceptionHandler = handler
        }
        return recorder.calls.map { it.stackTrace }.filter { it.none(::isOfJvm) }.map { it.take(20).joinToString("\n") }.toSet()
    }

    /** A JVM reads classes and random numbers from files, and Android does not. */
    private fun isOfJvm(frame: StackTraceElement) = frame.methodName == "loadClass" || "NativePRNG" in frame.className
}
