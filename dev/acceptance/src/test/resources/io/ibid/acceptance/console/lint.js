// The console's linter. It runs in a browser, after TypeScript's script has defined `ts`.

/** The diagnostics of TypeScript that need no type annotations. Every syntax error counts as well. */
const REPORTED = new Set([
  1117, // an object has a property twice
  1192, 2305, 2459, 2724, // a module does not export an imported name
  2300, 2393, 2440, 2451, // a name is declared twice
  2304, 2552, 2580, 2591, 2662, 2663, 18004, // a name is not defined
  2307, // a module does not exist
  2448, 2449, // a name is used before its declaration
  2588, 2632, // a constant or an import is assigned to
  6133, 6192, 6198, // a variable, parameter or import is not used
  7027, // code is unreachable
  7029, // a case falls through
]);

/** These turn text into markup or code. */
const FORBIDDEN_NAMES = new Set(['dangerouslySetInnerHTML', 'eval', 'innerHTML', 'insertAdjacentHTML', 'outerHTML', 'srcdoc']);

/** A forgotten import or parameter with one of these names would silently mean the window's. */
const CONFUSING_GLOBALS = new Set(['alert', 'close', 'confirm', 'event', 'focus', 'length', 'name', 'open', 'parent', 'prompt', 'self', 'status', 'stop', 'top']);

function ruleBrokenBy(node, checker) {
  if (node.kind === ts.SyntaxKind.DebuggerStatement) return 'Remove the debugger statement.';
  if (ts.isVariableDeclarationList(node) && !(node.flags & ts.NodeFlags.BlockScoped)) return 'Use const or let.';
  if (ts.isBinaryExpression(node) && ['==', '!='].includes(node.operatorToken.getText())) return 'Use === or !==.';
  if (!ts.isIdentifier(node)) return null;
  if (FORBIDDEN_NAMES.has(node.text)) return `'${node.text}' turns text into markup or code.`;
  const isVariable = node.parent.name !== node && node.parent.propertyName !== node;
  const isGlobal = () => checker.getSymbolAtLocation(node)?.declarations?.[0].getSourceFile().isDeclarationFile;
  return CONFUSING_GLOBALS.has(node.text) && isVariable && isGlobal() ? `'${node.text}' is the window's.` : null;
}

/**
 * Returns one line for each problem.
 *
 * @param {Object<string, string>} files the modules and TypeScript's `lib.….d.ts` files, by absolute path
 * @param {string[]} libraries the names in libraries.properties
 */
window.lint = (files, libraries) => {
  const all = { ...files, '/libraries.d.ts': libraries.map((name) => `declare module '${name}';`).join('\n') };
  const host = {
    fileExists: (path) => path in all,
    readFile: (path) => all[path],
    getSourceFile: (path, options) => (path in all ? ts.createSourceFile(path, all[path], options, true) : undefined),
    getDefaultLibFileName: () => '/lib.esnext.full.d.ts',
    getCurrentDirectory: () => '/',
    getCanonicalFileName: (path) => path,
    useCaseSensitiveFileNames: () => true,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  };
  const options = {
    allowJs: true,
    checkJs: true,
    noEmit: true,
    strict: false,
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    allowUnreachableCode: false,
    noFallthroughCasesInSwitch: true,
    noUnusedLocals: true,
    noUnusedParameters: true,
  };
  const modules = Object.keys(files).filter((path) => path.endsWith('.js'));
  const program = ts.createProgram([...modules, '/libraries.d.ts'], options, host);
  const problems = [];
  for (const file of modules.map((path) => program.getSourceFile(path))) {
    const report = (position, message) => problems.push(`${file.fileName}:${file.getLineAndCharacterOfPosition(position).line + 1}: ${message}`);
    const diagnostics = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file).filter(({ code }) => REPORTED.has(code))];
    for (const { start, messageText } of diagnostics) report(start, ts.flattenDiagnosticMessageText(messageText, ' '));
    const visit = (node) => {
      const message = ruleBrokenBy(node, program.getTypeChecker());
      if (message) report(node.getStart(), message);
      ts.forEachChild(node, visit);
    };
    visit(file);
  }
  return problems;
};
