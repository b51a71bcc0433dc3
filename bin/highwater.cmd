@echo off
rem The script highwater, for development and tests on Windows: builds a clone if its sources have changed, and runs it.
rem It takes JAVA_HOME, HIGHWATER_HEAP with a default of 1g, JAVA_OPTS, KAFKA_OPTS, KAFKA_HEAP_OPTS and CLASSPATH.
rem No path stands in a block, which a parenthesis in its name would end.
setlocal DisableDelayedExpansion

for %%a in ("%~dp0..") do set "hw_home=%%~fa"
set "hw_java=java"
if defined JAVA_HOME set "hw_java=%JAVA_HOME%\bin\java.exe"
rem Java 25 is the first to accept this option.
"%hw_java%" -XX:-UseCompactObjectHeaders -version >nul 2>&1
if not "%ERRORLEVEL%"=="0" goto no_java

set "hw_first=x%~1"
set "hw_tools="
set "hw_dist=%hw_home%"
if exist "%hw_home%\built" goto run
set "hw_dist=%hw_home%\console\target\dist"
if "%hw_first:~0,7%"=="xkafka-" set "hw_tools=tools"
"%hw_java%" -XX:TieredStopAtLevel=1 "%hw_home%\.mvn\BuildOnWindows.java" "%hw_home%\." %hw_tools%
if not "%ERRORLEVEL%"=="0" exit /b 1

:run
for %%a in (JMX_PORT KAFKA_JMX_PORT KAFKA_JMX_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_GC_LOG_OPTS KAFKA_LOG4J_OPTS KAFKA_LOG4J_ROOT_LOGLEVEL KAFKA_LOG4J_LOGGERS) do if defined %%a echo highwater: %%a is ignored on Windows: use JAVA_OPTS 1>&2
set "hw_heap=1g"
if defined HIGHWATER_HEAP set "hw_heap=%HIGHWATER_HEAP%"
rem Without heap, the JVM would exit with 3, which has another meaning for these commands.
set "hw_full="
for %%a in (apply backup consume copy cutover export produce redrive restore) do if "%hw_first%"=="x%%a" set "hw_full=-XX:-ExitOnOutOfMemoryError"
set "hw_jars=%hw_dist%\lib\*"
if defined hw_tools set "hw_jars=%hw_jars%;%hw_home%\console\target\tools\lib\*"
if defined CLASSPATH set "hw_jars=%hw_jars%;%CLASSPATH%"
"%hw_java%" "@%hw_home%\bin\jvm.options" -Xmx%hw_heap% %hw_full% "-Dhighwater.plugins=%hw_home%\libs" "-Dhighwater.command=%~0" "-Dhighwater.tools=%hw_home%\bin\commands.txt" -cp "%hw_jars%;%hw_home%\libs\*" %KAFKA_HEAP_OPTS% %KAFKA_OPTS% %JAVA_OPTS% io.highwater.broker.boot.HighwaterMain %*
exit /b %ERRORLEVEL%

:no_java
echo highwater: "%hw_java%" is not Java 25 or later: set JAVA_HOME, or put java on the PATH 1>&2
exit /b 1
