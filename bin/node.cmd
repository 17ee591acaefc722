@echo off
rem Runs one node on Windows, for development: bin\node.cmd --dev, or bin\node.cmd CONF [--check] [--print-config].
rem JAVA_OPTS and NODE_JAVA_OPTS have more options for the JVM, for example -Xmx4g.
setlocal DisableDelayedExpansion
call "%~dp0paths.cmd"
if errorlevel 1 exit /b 2

"%BALSA_JAVA%" "@%BALSA_HOME%\bin\jvm-node.options" "-Dbalsa.home=%BALSA_HOME%" "-Dbalsa.lib=%BALSA_LIB%" ^
    "-Dlogback.configurationFile=%BALSA_HOME%\conf\logback.xml" %JAVA_OPTS% %NODE_JAVA_OPTS% ^
    -cp "%BALSA_LIB%\*" io.balsa.launcher.Main %*
exit /b %ERRORLEVEL%
