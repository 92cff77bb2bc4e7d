package io.ibid.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

@InBrowser
class ConsoleShellTest {
    @Test
    void a_link_signs_in_and_its_key_leaves_the_address(ConsoleBrowser browser, Site site) {
        browser.open(site, "/admin");

        assertThat(browser.driver().getCurrentUrl()).startsWith(site.url() + "#/admin");
        browser.awaitText("operator");
        browser.assertAccessible();
        browser.screenshot("shell");
    }

    @Test
    void every_library_loads_under_the_policy(ConsoleBrowser browser, Site site) {
        browser.open(site, "/none");

        Object color = browser.script("""
                const { imports } = JSON.parse(document.querySelector('script[type=importmap]').textContent);
                await Promise.all(Object.values(imports).filter((url) => url.endsWith('.js')).map((url) => import(url)));
                const { EditorView } = await import('@codemirror/view');
                const { cspNonce } = await import('./console/html.js');
                const extensions = [EditorView.cspNonce.of(cspNonce), EditorView.theme({ '&': { color: 'rgb(1, 2, 3)' } })];
                return getComputedStyle(new EditorView({ extensions, parent: document.body }).dom).color;
                """);

        assertThat(color).isEqualTo("rgb(1, 2, 3)");
    }
}
