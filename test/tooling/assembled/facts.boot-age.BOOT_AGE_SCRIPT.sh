ps -o etimes= -p 1
