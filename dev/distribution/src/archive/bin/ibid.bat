@echo off
rem Runs Ibid's command line on Java 21 or newer. JAVA_HOME chooses the Java, and IBID_JAVA_OPTIONS adds JVM options such as -Xmx2g.
setlocal DisableDelayedExpansion

set "JAVA_MAJOR=0"
if defined JAVA_HOME set "JAVA_EXE=%JAVA_HOME:"=%\bin\java.exe"
if defined JAVA_HOME call :read_version
if %JAVA_MAJOR% GEQ 21 goto run
set "JAVA_EXE=java.exe"
call :read_version
if %JAVA_MAJOR% GEQ 21 goto run
echo error: Ibid needs Java 21 or newer, and found none in JAVA_HOME or PATH; install it, or set JAVA_HOME 1>&2
exit /b 2

:run
set "JAVA_OPTIONS=-Xss4m -Xlog:disable -Xlog:all=error:stderr -Xlog:cds=off:stderr --enable-native-access=ALL-UNNAMED"
if %JAVA_MAJOR% GEQ 23 set "JAVA_OPTIONS=%JAVA_OPTIONS% --sun-misc-unsafe-memory-access=allow"
if %JAVA_MAJOR% GEQ 25 set "JAVA_OPTIONS=%JAVA_OPTIONS% -XX:+UseCompactObjectHeaders"
rem A batch file cannot tell whether its streams are a terminal, so the JVM finds out.
set "JAVA_OPTIONS=%JAVA_OPTIONS% -Djdk.console=java.base -Dibid.detectTerminal=true"
rem java.exe loses the characters of its command line that the system's code page lacks. So it gets the arguments in a variable, and the short name of lib.
set _IBID_ARGUMENTS=%*
for %%d in ("%~dp0..\lib") do set "JARS=%%~sd"
"%JAVA_EXE%" %JAVA_OPTIONS% %IBID_JAVA_OPTIONS% -cp "%JARS%\*" io.ibid.cli.Main
exit /b %ERRORLEVEL%

rem Sets JAVA_MAJOR if JAVA_EXE runs. It prints a line such as: openjdk 21.0.4+7-LTS
:read_version
for /f "tokens=2 delims=.+- " %%v in ('call "%JAVA_EXE%" --full-version 2^>nul') do set "JAVA_MAJOR=%%v"
exit /b 0
