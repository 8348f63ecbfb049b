Kind = "scorecard"
Name = "a"
Rules = [{ Name = "r", When = "Nodes != 0", Expression = "Owner matches `^a`", Fix = "f" }]
