package io.ibid.acceptance.console;

import io.ibid.acceptance.processes.Child;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Implements {@link InBrowser}. JUnit closes the browser and the server after the last test. */
final class ConsoleExtension implements ParameterResolver, BeforeEachCallback, AfterEachCallback {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == ConsoleBrowser.class || type == Site.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ConsoleBrowser browser = browser(context); // first, because it skips the test where Chromium is missing
        if (parameter.getParameter().getType() == ConsoleBrowser.class) {
            return browser;
        }
        String database = context.getRequiredTestClass()
                .getSimpleName()
                .replaceAll("Console|Test", "")
                .toLowerCase(Locale.ROOT);
        Child server = shared(context, "server", Child.class, ConsoleExtension::startServer);
        return shared(
                context,
                "database " + database,
                Site.class,
                () -> Site.of(server).createDatabase(database));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        browser(context).reset();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        ConsoleBrowser browser = browser(context);
        if (context.getExecutionException().isPresent()) {
            browser.screenshot("failed-" + context.getRequiredTestMethod().getName());
        }
        browser.leavePage();
    }

    private static ConsoleBrowser browser(ExtensionContext context) {
        return shared(context, "browser", ConsoleBrowser.class, () -> new ConsoleBrowser(newFolder()));
    }

    private static <T> T shared(ExtensionContext context, String name, Class<T> type, Supplier<T> create) {
        return context.getRoot()
                .getStore(Namespace.create(ConsoleExtension.class))
                .computeIfAbsent(name, absent -> create.get(), type);
    }

    private static Child startServer() {
        return Site.start(newFolder(), "serve", "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0");
    }

    /** In the build's folder, where the server's log outlives a failed run. */
    private static Path newFolder() {
        try {
            return Files.createTempDirectory(Files.createDirectories(ConsoleBrowser.OUTPUT), "run-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
