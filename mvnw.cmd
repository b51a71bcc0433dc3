@echo off
rem The script mvnw, for Windows. It takes the same environment variables.
rem No path stands in a block, which a parenthesis in its name would end.
setlocal DisableDelayedExpansion

set "hw_wrapper=%~dp0.mvn\wrapper"
set "hw_distributionUrl="
set "hw_distributionSha256Sum="
for /f "usebackq tokens=1,2 delims== " %%a in ("%hw_wrapper%\maven-wrapper.properties") do set "hw_%%a=%%b"
if not defined hw_distributionUrl goto no_properties
if not defined hw_distributionSha256Sum goto no_properties

set "hw_file=%hw_distributionUrl:*/org/apache/maven/=%"
for /f "tokens=3 delims=/" %%a in ("%hw_file%") do set "hw_zip=%%a"
set "hw_user=%USERPROFILE%\.m2"
if defined MAVEN_USER_HOME set "hw_user=%MAVEN_USER_HOME%"
set "hw_maven=%hw_user%\wrapper\dists\%hw_zip:-bin.zip=%\%hw_distributionSha256Sum:~0,16%"
if exist "%hw_maven%\bin\mvn.cmd" goto run

set "hw_java=java"
if defined JAVA_HOME set "hw_java=%JAVA_HOME%\bin\java.exe"
"%hw_java%" -m jdk.compiler/com.sun.tools.javac.Main --release 25 --version >nul 2>&1
if not "%ERRORLEVEL%"=="0" goto no_jdk
if not defined MVNW_REPOURL goto install
set "hw_repository=%MVNW_REPOURL%"
if "%hw_repository:~-1%"=="/" set "hw_repository=%hw_repository:~0,-1%"
set "hw_distributionUrl=%hw_repository%/org/apache/maven/%hw_file%"

:install
"%hw_java%" -XX:TieredStopAtLevel=1 -Djdk.http.auth.tunneling.disabledSchemes= %MAVEN_OPTS% "%hw_wrapper%\InstallMaven.java" "%hw_distributionUrl%" %hw_distributionSha256Sum% "%hw_maven%"
if not "%ERRORLEVEL%"=="0" exit /b 1

:run
call "%hw_maven%\bin\mvn.cmd" %*
exit /b %ERRORLEVEL%

:no_properties
echo mvnw: maven-wrapper.properties must set distributionUrl and distributionSha256Sum 1>&2
exit /b 1

:no_jdk
echo mvnw: "%hw_java%" is not a JDK 25 or later: install one, or set JAVA_HOME to one 1>&2
exit /b 1
