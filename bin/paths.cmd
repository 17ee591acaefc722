@echo off
rem For node.cmd and client.cmd. Sets BALSA_HOME to the folder above this one, BALSA_JAVA to a Java 25 or newer, and
rem BALSA_LIB to the folder of jars: that of a distribution, or of a clone that is built. Or ends with an error.
for %%H in ("%~dp0..") do set "BALSA_HOME=%%~fH"

for %%J in (java.exe) do set "BALSA_JAVA=%%~$PATH:J"
if defined JAVA_HOME set "BALSA_JAVA=%JAVA_HOME:"=%\bin\java.exe"
if not exist "%BALSA_JAVA%" (
    >&2 echo there is no java.exe in JAVA_HOME, or without that variable on the PATH
    >&2 echo hint: install a JDK, 25 or newer, or set JAVA_HOME to one
    exit /b 2
)

set "BALSA_LIB="
pushd "%BALSA_HOME%"
for /d %%D in (target\balsa-*) do if exist "%%D\lib" set "BALSA_LIB=%BALSA_HOME%\%%D\lib"
popd
if exist "%BALSA_HOME%\lib" set "BALSA_LIB=%BALSA_HOME%\lib"
if not defined BALSA_LIB (
    >&2 echo this clone is not built
    >&2 echo hint: in its top folder run: mvn "-Dmaven.test.skip" -Pdistribution -pl src/server -am package
    exit /b 2
)
exit /b 0
