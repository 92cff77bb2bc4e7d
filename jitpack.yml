# JitPack builds the libraries of any commit with these steps. Its own Maven is too old.
jdk:
  - openjdk21
before_install:
  - sdk install java 25-tem
  - sdk install maven
install:
  - ./ibid install
