module hits

go 1.27
