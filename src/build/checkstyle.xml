<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The limits of the house, for main and test sources alike. There is no suppression file and no filter. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileLength">
    <property name="max" value="500"/>
  </module>
  <module name="LineLength">
    <property name="max" value="120"/>
  </module>

  <!-- Error Prone's DefaultLocale sees formats that are literals; this sees the others. -->
  <module name="RegexpMultiline">
    <property name="format" value="\b(String\.format|printf)\((?!\s*Locale\b)"/>
    <property name="message" value="Name the locale: digits and decimal points depend on it."/>
    <property name="fileExtensions" value="java"/>
  </module>

  <module name="TreeWalker">
    <!-- Blank lines and lines that are only a // comment are not counted. -->
    <module name="MethodLength">
      <property name="max" value="30"/>
      <property name="countEmpty" value="false"/>
    </module>
    <!-- Methods and constructors; a record's header is data and may be longer. -->
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <property name="tokens" value="METHOD_DEF"/>
    </module>
    <!-- A record that has grown keeps its released header as a constructor, so only those of classes count. -->
    <module name="MatchXpath">
      <property name="id" value="ConstructorParameters"/>
      <property name="query" value="//CTOR_DEF[not(parent::OBJBLOCK/parent::RECORD_DEF)
          and count(PARAMETERS/PARAMETER_DEF) &gt; 6]"/>
      <message key="matchxpath.match" value="More than 6 parameters."/>
    </module>
    <!--
      One count over all kinds of blocks: a for inside an if inside a try is three deep. The built-in checks count each
      kind by itself. An else-if is not a deeper block, a catch is as deep as its try, a switch and a lambda do not count.
    -->
    <module name="MatchXpath">
      <property name="id" value="Nesting"/>
      <property name="query" value="//*[self::LITERAL_IF or self::LITERAL_FOR or self::LITERAL_WHILE
          or self::LITERAL_DO or self::LITERAL_TRY][count(ancestor::SLIST[parent::LITERAL_IF or parent::LITERAL_ELSE
          or parent::LITERAL_FOR or parent::LITERAL_WHILE or parent::LITERAL_DO or parent::LITERAL_TRY
          or parent::LITERAL_CATCH or parent::LITERAL_FINALLY]) &gt;= 2]"/>
      <message key="matchxpath.match" value="Nested more than 2 deep."/>
    </module>

    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="TodoComment">
      <property name="format" value="\b(TODO|FIXME)\b"/>
      <message key="todo.match" value="Do it, or write it down outside the code: {0}"/>
    </module>
    <module name="TypeName">
      <property name="format" value="^(?!Abstract)(?!.*(Impl|(?&lt;!Trust)Manager|Helper|Util|Utils)$)[A-Z][a-zA-Z0-9_]*$"/>
      <message key="name.invalidPattern" value="''{0}'' does not say what the thing is (pattern {1})."/>
    </module>
    <module name="MatchXpath">
      <property name="id" value="SuppressWarnings"/>
      <property name="query" value="//ANNOTATION[IDENT[@text='SuppressWarnings']
          or DOT/IDENT[@text='SuppressWarnings']]"/>
      <message key="matchxpath.match" value="Repair the cause; warnings are not suppressed here."/>
    </module>
  </module>
</module>
