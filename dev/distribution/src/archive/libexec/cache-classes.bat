@echo off
rem Writes a cache of Ibid's classes, with which ibid.bat starts faster. Run it again after an update of Java or Ibid.
setlocal
set "_IBID_ONLY_CACHE=1"
call "%~dp0..\bin\ibid.bat"
exit /b %ERRORLEVEL%
