// What the manual changes in the behaviour of Zensical's theme.
(() => {
  const PAGES_OF_TABS = {
    C: ['c'],
    'C#': ['csharp'],
    'C++': ['cpp'],
    Dart: ['dart', 'flutter'],
    Go: ['go'],
    Java: ['java', 'spring'],
    JavaScript: ['web', 'frameworks', 'react-native'],
    Kotlin: ['kotlin', 'android'],
    Python: ['python'],
    Rust: ['rust'],
    Swift: ['swift'],
  };

  // The page of a language selects that language's tabs on all pages.
  const page = location.pathname.match(/\/guide\/([\w-]+)\.html$/)?.[1];
  const tab = Object.keys(PAGES_OF_TABS).find((label) => PAGES_OF_TABS[label].includes(page));
  if (tab) {
    __md_set('__tabs', [...new Set([tab, ...(__md_get('__tabs') ?? [])])]);
  }

  // On a phone, the list "On this page" covers the text, so a choice closes it.
  document.querySelector('.md-sidebar--secondary')?.addEventListener('click', ({ target }) => {
    if (target.closest('a')) {
      document.getElementById('__toc').checked = false;
    }
  });
})();
