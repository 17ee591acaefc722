@echo off
rem Sends requests to a cluster from Windows: bin\client.cmd [OPTIONS] VERB, or without a verb a prompt; --help lists
rem everything. JAVA_OPTS and CLIENT_JAVA_OPTS have more options for the JVM.
setlocal DisableDelayedExpansion
call "%~dp0paths.cmd"
if errorlevel 1 exit /b 2

rem Java changes characters in arguments that the system's code page lacks. With this copy the client notices that.
set BALSA_ARGUMENTS=%*

"%BALSA_JAVA%" "@%BALSA_HOME%\bin\jvm-client.options" "-Dbalsa.home=%BALSA_HOME%" ^
    "-Dlogback.configurationFile=%BALSA_HOME%\conf\logback-client.xml" %JAVA_OPTS% %CLIENT_JAVA_OPTS% ^
    -cp "%BALSA_LIB%\*" io.balsa.cli.ClientMain %*
exit /b %ERRORLEVEL%
