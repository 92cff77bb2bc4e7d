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
if %JAVA_MAJOR% GEQ 25 set "JAVA_OPTIONS=%JAVA_OPTIONS% -XX:+UseCompactObjectHeaders -Xlog:aot=off:stderr"
rem A batch file cannot tell whether its streams are a terminal, so the JVM finds out.
set "JAVA_OPTIONS=%JAVA_OPTIONS% -Djdk.console=java.base -Dibid.detectTerminal=true"
rem java.exe loses the characters of its command line that the system's code page lacks. So it gets the arguments in a variable, and the short name of lib.
set _IBID_ARGUMENTS=%*
for %%d in ("%~dp0..\lib") do set "JARS=%%~sd"
call :name_class_cache
if defined _IBID_ONLY_CACHE goto only_cache
set "CACHE_OPTIONS="
call :options_allow_class_cache
if errorlevel 1 goto start
set CACHE_OPTIONS="-Dibid.classCache=%CACHE%"
rem Without the verification, a damaged cache crashes the JVM.
if exist "%CACHE%" set CACHE_OPTIONS=%CACHE_OPTIONS% -XX:+VerifySharedSpaces "-XX:%CACHE_OPTION%=%CACHE%"

:start
"%JAVA_EXE%" %JAVA_OPTIONS% %CACHE_OPTIONS% %IBID_JAVA_OPTIONS% -cp "%JARS%\*" io.ibid.cli.Main
exit /b %ERRORLEVEL%

:only_cache
"%JAVA_EXE%" %JAVA_OPTIONS% -cp "%JARS%\*" io.ibid.cli.ClassCacheWriter "%CACHE%"
exit /b %ERRORLEVEL%

rem Sets JAVA_BUILD and JAVA_MAJOR if JAVA_EXE runs. It prints a line such as: openjdk 21.0.4+7-LTS
:read_version
set "JAVA_BUILD=0"
for /f "tokens=2" %%v in ('call "%JAVA_EXE%" --full-version 2^>nul') do set "JAVA_BUILD=%%v"
for /f "delims=.+-" %%v in ("%JAVA_BUILD%") do set "JAVA_MAJOR=%%v"
exit /b 0

rem Sets CACHE to a file in the user's cache folder. Its name has a checksum of the jars' sizes, for the reason in libexec\java.sh.
:name_class_cache
set "CHECKSUM=0"
for /r "%JARS%" %%j in (*.jar) do set /a "CHECKSUM=(CHECKSUM * 31 + %%~zj) & 16777215"
set "CACHE_OPTION=SharedArchiveFile"
set "CACHE_NAME=classes-%CHECKSUM%-%JAVA_BUILD%-%JAVA_MAJOR%.jsa"
if %JAVA_MAJOR% GEQ 25 set "CACHE_OPTION=AOTCache"
if %JAVA_MAJOR% GEQ 25 set "CACHE_NAME=%CACHE_NAME:.jsa=.aot%"
set "CACHE=%JARS%\..\libexec\%CACHE_NAME%"
if defined LOCALAPPDATA for %%d in ("%LOCALAPPDATA%") do set "CACHE=%%~sd\ibid\%CACHE_NAME%"
exit /b 0

rem With some options the JVM would refuse to start, or would drop the JDK's own archive together with the cache.
:options_allow_class_cache
setlocal EnableDelayedExpansion
set "GIVEN=options !IBID_JAVA_OPTIONS! !JAVA_TOOL_OPTIONS! !JDK_JAVA_OPTIONS! !_JAVA_OPTIONS!"
set "REST=!GIVEN!"
for %%w in (-Xshare Shared ArchiveClasses AOT agent -- ZGC Compressed Compact) do call :remove_from_rest %%w
if "!REST!"=="!GIVEN!" exit /b 0
exit /b 1

:remove_from_rest
set "REST=!REST:%1=!"
exit /b 0
